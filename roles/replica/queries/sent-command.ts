import * as z from 'zod';
import { isRequestedInvestigation, parseForgeCommand } from '#protocols/work/thread-command.ts';
import type { Tables } from '../../ports/store/tables.ts';
import type { EventHistory } from '../tables/event-history.ts';
import { loadRecordedActions } from './subject-actions.ts';

const INVESTIGATE_ACTIONS = { idPrefix: 'act-', type: 'investigate', schema: z.object({}), hasActor: true } as const;

/** Adds the command of an incident that an event is. It is stored as a question or a replay, which any version can run. */
export async function withCommand(history: EventHistory, tables: Tables): Promise<EventHistory> {
  const { event } = history;
  if (event === undefined) return history;
  const name = parseForgeCommand(event)?.name;
  if (name !== undefined) return { ...history, command: { name, by: event.actor } };
  if (!isRequestedInvestigation(event.id)) return history;
  // A replay keeps the actor of its alert, so only the audit names the person.
  const actions = await loadRecordedActions(event.subject, INVESTIGATE_ACTIONS, tables);
  const by = actions.find(({ eventId }) => eventId === event.id)?.actor ?? '';
  return { ...history, command: { name: 'investigate', by } };
}
