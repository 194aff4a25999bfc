import { type QueryState, useQuery } from './use-query.ts';

const LIMIT = 200;

/** Returns the lists of what waits for a person, by the name of one item. */
export function useWaitingLists(): Readonly<Record<string, QueryState<readonly unknown[]>>> {
  return {
    approval: useQuery('approvals', { limit: LIMIT }),
    'open question': useQuery('conversations', { limit: LIMIT, status: 'needs_clarification' }),
    'dead letter': useQuery('deadLetters', { limit: LIMIT }),
  };
}
