import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { parseForgeCommand } from '#protocols/work/thread-command.ts';
import { isDeploymentStatus } from '../../policy/forges/forges.ts';
import { newestFirst, sortable, tableKey } from '../../ports/store/tables.ts';
import { isAlertNotification } from './events.ts';
import { toListedChange } from './listed-change.ts';
import { byType, type Projection, put, remove } from './projection.ts';
import { getRow } from './rows.ts';

/** Some events in the order of their arrival. Tables are read in one direction, so each order is a list of its own. */
export interface EventList {
  readonly name: string;
  readonly order: (at: number) => string;
}

export const EVENT_LISTS = {
  /** Merges and deployments. */
  changes: { name: 'changes', order: newestFirst },
  notifications: { name: 'notifications', order: newestFirst },
  /** The notifications of one group of alerts. */
  backward: (subject: string) => ({ name: `backward ${subject}`, order: newestFirst }),
  forward: (subject: string) => ({ name: `forward ${subject}`, order: sortable }),
  /** The replays, questions and commands that a notification has led to. */
  sequels: (id: string) => ({ name: `sequels ${id}`, order: sortable }),
} as const;

/** With these lists, the cost of reading an incident does not grow with the number of other events. */
export const LISTED_EVENTS: Projection = {
  name: 'event-lists',
  version: 1,
  tables: ['event_lists', 'listed_events'],
  expireWithEvent: (id, tables) => {
    const keys = getRow(tables, 'listed_events', id);
    return keys ? [remove('listed_events', id), ...keys.map((key) => remove('event_lists', key))] : [];
  },
  project: byType({
    event: ({ record: { event, at } }, rows) => {
      const lists = findLists(event);
      if (lists.length === 0) return [];
      const keys = lists.map((list) => toListKey(list, { at, eventId: event.id }));
      const change = lists.includes(EVENT_LISTS.changes) ? toListedChange(event) : undefined;
      const row = { eventId: event.id, ...(change && { change }) };
      // Copies of an event arrive at different times, and each is listed. Of two with one time, every node keeps the same.
      const all = new Set([...keys, ...(rows.get('listed_events', event.id) ?? [])]);
      const isKept = (key: string) => JSON.stringify(row) >= (JSON.stringify(rows.get('event_lists', key)) ?? '');
      const puts = keys.filter(isKept).map((key) => put('event_lists', key, row));
      return [put('listed_events', event.id, [...all].sort()), ...puts];
    },
  }),
};

function findLists(event: MeshEvent): EventList[] {
  const { id, subject, kind } = event;
  if (kind === 'pr_merged' || isDeploymentStatus(event)) return [EVENT_LISTS.changes];
  if (isAlertNotification(id) && isMonitoringAlert(event))
    return [EVENT_LISTS.notifications, EVENT_LISTS.backward(subject), EVENT_LISTS.forward(subject)];
  const origin = findAlertOrigin(event);
  return origin === undefined ? [] : [EVENT_LISTS.sequels(origin)];
}

/** Returns the notification that has led to an event. A command may name a replay of it instead. */
export function findAlertOrigin(event: MeshEvent): EventId | undefined {
  const { correlationid } = event;
  const isSequel = correlationid !== event.id && isAlertNotification(correlationid);
  return parseForgeCommand(event)?.eventId ?? (isSequel ? (correlationid as EventId) : undefined);
}

export function toListKey({ name, order }: EventList, { at, eventId }: ListPlace): string {
  return tableKey(name, order(at), eventId);
}

export type ListPlace = { readonly at: number; readonly eventId: string };
