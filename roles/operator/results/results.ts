import type { Handlers } from '../../../protocols/api/endpoint.ts';
import type { OPERATOR_API } from '../../../protocols/api/operator-api.ts';
import { timestamp } from '../../../protocols/time.ts';
import type { Queries } from '../queries.ts';
import { CodeQuotes, type CodeQuotesParts } from './code-quotes.ts';
import { loadOverview } from './overview.ts';
import { isSearch, searchEvents, searchSubjects } from './search.ts';
import { loadSubjectView } from './subject-view.ts';
import { SummaryCache, type SummaryCacheOptions, type SummaryCacheParts } from './summary-cache.ts';

type ResultsApi = Pick<Handlers<typeof OPERATOR_API>, 'events' | 'subjects' | 'subject' | 'overview'>;
type ResultsParts = SummaryCacheParts & CodeQuotesParts & { readonly queries: Pick<Queries, 'events' | 'nameOf'> };

/** Serves searches, subjects and the overview. */
export function createResultsApi(options: SummaryCacheOptions, given: ResultsParts): ResultsApi {
  const { queries, runtime } = given;
  const parts = {
    ...given,
    summaries: new SummaryCache(options, given),
    quotes: new CodeQuotes(given),
    nameOf: queries.nameOf,
  };
  return {
    events: (query) => (isSearch(query) ? searchEvents(query, parts) : queries.events(query)),
    subjects: (query) => searchSubjects(query, parts),
    subject: (query) => loadSubjectView(query, parts),
    overview: ({ days }) => loadOverview({ days, now: timestamp(runtime), keepMs: options.keepMs }, parts),
  };
}
