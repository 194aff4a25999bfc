import type { Handlers } from '#protocols/api/endpoint.ts';
import type { OPERATOR_API } from '#protocols/api/operator-api.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import type { Queries } from '../queries.ts';
import { CodeQuotes, type CodeQuotesParts } from './code-quotes.ts';
import { withOfflineHold, withOfflineState } from './offline-states.ts';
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
    events: async (query) => {
      if (!isSearch(query)) return queries.events(query);
      const page = await searchEvents(query, parts);
      return { ...page, items: await Array.fromAsync(page.items, (line) => withOfflineHold(line, parts)) };
    },
    subjects: async (query) => {
      const page = await searchSubjects(query, parts);
      return { ...page, items: await Array.fromAsync(page.items, (line) => withOfflineState(line, parts)) };
    },
    subject: async (query) => withOfflineState(await loadSubjectView(query, parts), parts),
    overview: (query) => loadOverview({ ...query, now: timestamp(runtime), keepMs: options.keepMs }, parts),
  };
}
