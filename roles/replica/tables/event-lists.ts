import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { parseForgeCommand } from '#protocols/work/thread-command.ts';
import { isDeploymentStatus } from '../../policy/forges/forges.ts';
import { newestFirst, sortable, type Tables, tableKey } from '../../ports/store/tables.ts';
import { getEventRow } from '../queries/subject-events.ts';
import { isAlertNotification } from './events.ts';
import { type ListedChange, toListedChange } from './listed-change.ts';
import { byType, type Projection, put, remove } from './projection.ts';
import { decodeRows, getRow, type Row } from './rows.ts';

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
      const keys = lists.map((list) => toKey(list, { at, eventId: event.id }));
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

function toKey({ name, order }: EventList, { at, eventId }: ListPlace): string {
  return tableKey(name, order(at), eventId);
}

type ListPlace = { readonly at: number; readonly eventId: string };

/** Yields the events of a list, or those that follow a place in it. */
export async function* eachListed(list: EventList, tables: Tables, after?: ListPlace): AsyncGenerator<Row<'events'>> {
  for await (const page of eachListPage(list, tables, after))
    for (const [key, { eventId }] of page) {
      const row = getEventRow(eventId, tables);
      // Only one copy of an event counts (I2).
      if (row !== undefined && toKey(list, row) === key) yield row;
    }
}

/** Returns the merges and deployments that arrived between two times, the latest first, without reading their events. */
export async function listChanges(since: number, before: number, tables: Tables) {
  const changes: (ListedChange & { readonly eventId: EventId })[] = [];
  const end = toKey(EVENT_LISTS.changes, { at: since - 1, eventId: '' });
  for await (const page of eachListPage(EVENT_LISTS.changes, tables, { at: before, eventId: '' }))
    for (const [key, { eventId, change }] of page) {
      if (key > end) return changes;
      if (change !== undefined) changes.push({ eventId, ...change });
    }
  return changes;
}

/** Most readers stop after a few events, so the pages start small. */
const PAGE_SIZES = { first: 16, last: 1_024 } as const;

async function* eachListPage(list: EventList, tables: Tables, start?: ListPlace) {
  let after = start && toKey(list, start);
  for (let limit: number = PAGE_SIZES.first; ; limit = Math.min(4 * limit, PAGE_SIZES.last)) {
    const page = await tables.range('event_lists', { prefix: tableKey(list.name, ''), after, limit });
    yield decodeRows('event_lists', page);
    after = page[limit - 1]?.[0];
    if (after === undefined) return;
  }
}
