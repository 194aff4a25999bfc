import { buildSlotId, type EventId, EventIdSchema, type PeerId } from '#protocols/ids.ts';
import { borrowedName, parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { timestamp } from '#protocols/time.ts';
import { buildOrderRecords, type OrderedTask } from '../../policy/session-order.ts';
import type { OrgPolicy } from '../../ports/orgs/org-policy.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { type EventHistoryParts, loadEventHistory } from '../../replica/queries/event-histories.ts';
import { selectTasksForOrder } from '../../replica/queries/session-orders.ts';
import { type EventHistory, isEnded } from '../../replica/tables/event-history.ts';
import { listRecordPositions } from '../../replica/tables/record-positions.ts';
import { eachRow } from '../../replica/tables/rows.ts';

export interface RevokedTasksOptions {
  /** Orgs that were partners, or that routes name. */
  readonly formerOrgs: readonly string[];
  /** Routes that name partners and no local general. */
  readonly foreignRules: readonly string[];
  /** Only events about which this node has written a record. Default: all. */
  readonly writtenBy?: PeerId;
}

export interface RevokedTasksParts extends EventHistoryParts {
  readonly policy: Pick<OrgPolicy, 'orgs' | 'accept'>;
  readonly runtime: Pick<Runtime, 'wall'>;
}

interface RevokedTask extends OrderedTask {
  readonly by: string;
}

/** @param from the partner that sent the event; undefined for an event of this org */
type TaskFinder = (history: EventHistory, from: string | undefined) => RevokedTask[];

interface TaskSearch {
  /** Of the ids of the events. */
  readonly prefix: string;
  readonly isConcerned: (id: EventId) => boolean;
  readonly find: TaskFinder;
}

/**
 * Cancels the open tasks that the policy no longer covers: those lent to or borrowed from a removed partner, and those
 * that await an approval although no rule accepts them any more. Idempotent.
 */
export async function cancelRevokedTasks(options: RevokedTasksOptions, parts: RevokedTasksParts): Promise<void> {
  const { tables, policy } = parts;
  const removed = options.formerOrgs.filter((org) => !isNamed(org, policy));
  const isConcerned = (id: EventId) =>
    options.writtenBy === undefined ||
    listRecordPositions(id, tables).some(({ origin }) => origin === options.writtenBy);
  const find: TaskFinder = (history, from) =>
    from === undefined
      ? removed.flatMap((org) => findBorrowedTasks(history, org, { ...options, removed, by: describeRemoval(org) }))
      : findLentTasks(history, from, policy);
  await cancelOpenTasks({ prefix: removed.length === 0 ? 'org-' : '', isConcerned, find }, parts);
}

/** Cancels the open tasks of both directions with a partner that has ended the partnership. Idempotent. */
export function cancelPartnerTasks(
  org: string,
  { foreignRules }: Pick<RevokedTasksOptions, 'foreignRules'>,
  parts: RevokedTasksParts,
): Promise<void> {
  const by = describeDeparture(org);
  const find: TaskFinder = (history, from) =>
    from === undefined
      ? findBorrowedTasks(history, org, { foreignRules, removed: [org], by })
      : selectTasksForOrder(history, 'cancel').map((task) => ({ ...task, by }));
  const isConcerned = (id: EventId) => (parseRequestingOrg(id) ?? org) === org;
  return cancelOpenTasks({ prefix: '', isConcerned, find }, parts);
}

/** Completes "cancelled by". */
export function describeDeparture(org: string): string {
  return `${org}, which has ended the partnership`;
}

async function cancelOpenTasks({ prefix, isConcerned, find }: TaskSearch, parts: RevokedTasksParts): Promise<void> {
  const { journal, tables, runtime } = parts;
  for await (const [key] of eachRow(tables, 'open', { prefix })) {
    const id = EventIdSchema.parse(key);
    if (!isConcerned(id)) continue;
    const revoked = find(await loadEventHistory(id, parts), parseRequestingOrg(id));
    for (const { by, ...task } of new Map(revoked.map((each) => [each.slot, each])).values()) {
      const records = buildOrderRecords(task, { order: 'cancel', by, at: timestamp(runtime) });
      await Promise.all(records.map((record) => journal.append(record)));
    }
  }
}

function isNamed(org: string, policy: RevokedTasksParts['policy']): boolean {
  return policy.orgs().some(({ name }) => name === org);
}

function describeRemoval(org: string): string {
  return `orgs.yaml, which no longer names ${org}`;
}

function findLentTasks(history: EventHistory, from: string, policy: RevokedTasksParts['policy']): RevokedTask[] {
  const { event } = history;
  const open = selectTasksForOrder(history, 'cancel');
  if (!isNamed(from, policy)) return open.map((task) => ({ ...task, by: describeRemoval(from) }));
  const { asked, lentTo } = event?.data ?? {};
  if (event === undefined || lentTo === undefined || asked?.generals?.includes(APPROVAL_GENERAL) !== true) return [];
  const isAccepted = policy.accept(from, { general: lentTo.general, event }).allowed;
  return isAccepted ? [] : open.map((task) => ({ ...task, by: 'orgs.yaml, which no longer accepts it' }));
}

function findBorrowedTasks(
  { eventId, tasks, distribution }: EventHistory,
  org: string,
  { foreignRules, removed, by }: Record<'foreignRules' | 'removed', readonly string[]> & { readonly by: string },
): RevokedTask[] {
  const isAtOrg = (general: string) => general.endsWith(borrowedName('', org));
  const placed = tasks.filter((task) => !isEnded(task) && task.plan.own !== true && isAtOrg(task.general));
  const waiting = (distribution?.waiting ?? []).filter(({ general, rule = '', absentOrgs = [] }) => {
    const hasNobodyElse = foreignRules.includes(rule) && absentOrgs.every((each) => removed.includes(each));
    return absentOrgs.includes(org) && (isAtOrg(general) || hasNobodyElse);
  });
  return [
    ...placed.map(({ slot, round }) => ({ eventId, slot, round, by })),
    ...waiting.map(({ general, cluster }) => ({ eventId, slot: buildSlotId(general, cluster), round: 0, by })),
  ];
}
