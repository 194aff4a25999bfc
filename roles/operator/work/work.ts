import type { Handlers } from '../../../protocols/api/endpoint.ts';
import type { WORK_ENDPOINTS } from '../../../protocols/api/work.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/tables.ts';
import { mapPage } from '../paging.ts';
import type { Queries } from '../queries.ts';
import { DeadLetters } from './dead-letters.ts';
import { loadLocks } from './lock-lines.ts';
import type { RoutingService } from './routing.ts';
import { listTasks } from './task-list.ts';

export interface WorkParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly queries: Queries;
  readonly routing: RoutingService;
}

/** Handlers for open tasks, dead letters, locks and replays. */
export function createWorkApi({ queries, routing, ...logs }: WorkParts): Handlers<typeof WORK_ENDPOINTS> {
  const letters = new DeadLetters({ ...logs, findEvent: (id) => queries.findEvent(id) });
  return {
    tasks: async (filter) => mapPage(await listTasks(filter, logs), queries.withNodeName),
    deadLetters: (filter) => letters.list(filter),
    locks: ({ repository }) => loadLocks(repository, logs.tables),
    retry: ({ id, slot }) => letters.retry(id, slot),
    drop: ({ id, slot }) => letters.drop(id, slot),
    retryAll: (selection) => letters.applyToAll('retry', selection),
    dropAll: (selection) => letters.applyToAll('drop', selection),
    replay: (request) => routing.replay(request),
  };
}
