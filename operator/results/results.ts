import type { Handlers } from '#protocols/api/endpoint.ts';
import type { OPERATOR_API } from '#protocols/api/operator-api.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import type { Queries } from '../queries.ts';
import { CodeQuotes, type CodeQuotesParts } from './code-quotes.ts';
import { loadOverview } from './overview.ts';
import { isSearch, type SearchParts, searchEvents } from './search.ts';
import { searchSubjects } from './subject-search.ts';
import { loadSubjectView } from './subject-view.ts';

type ResultsApi = Pick<Handlers<typeof OPERATOR_API>, 'events' | 'subjects' | 'subject' | 'overview'>;

interface ResultsParts extends SearchParts, EventHistoryParts, CodeQuotesParts {
  readonly runtime: Pick<Runtime, 'wall' | 'after'>;
  readonly queries: Pick<Queries, 'events' | 'nameOf' | 'findOfflineHolder'>;
}

/** Serves searches, subjects and the overview. */
export function createResultsApi(options: { readonly keepMs: number }, given: ResultsParts): ResultsApi {
  const { queries, runtime } = given;
  const parts = {
    ...given,
    quotes: new CodeQuotes(given),
    nameOf: queries.nameOf,
    findOfflineHolder: queries.findOfflineHolder,
  };
  return {
    events: (query) => (isSearch(query) ? searchEvents(query, parts) : queries.events(query)),
    subjects: (query) => searchSubjects(query, parts),
    subject: (query) => loadSubjectView(query, parts),
    overview: (query) => loadOverview({ ...query, now: timestamp(runtime), keepMs: options.keepMs }, parts),
  };
}
