import type { PartnerLine, PartnersView, PartnerWork } from '#protocols/api/partners.ts';
import { type EventId, generalOfSlot, SlotIdSchema } from '#protocols/ids.ts';
import { borrowedName, parseRequestingOrg, toRequestEventId } from '#protocols/orgs/lent-work.ts';
import { findFirstDay } from '#protocols/work/period.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { PartnerState } from '#roles/ports/orgs/border.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isEnded } from '#roles/replica/tables/event-history.ts';
import { listRecordRefs } from '#roles/replica/tables/record-positions.ts';
import { eachRow, getRow } from '#roles/replica/tables/rows.ts';
import { getTaskUsage } from '#roles/replica/tables/usage.ts';
import type { PartnerFacts } from '../health/concerns/concern.ts';
import { diagnosePartner, isConnectedElsewhere } from '../health/concerns/partners.ts';

export interface PartnersQuery {
  /** UTC day. */
  readonly since?: string;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

export interface PartnersViewParts extends EventHistoryParts {
  /** Undefined while the policy names no org. */
  readonly facts: PartnerFacts | undefined;
  readonly members: readonly Member[];
}

type Balance = Readonly<Record<'lent' | 'borrowed', PartnerWork>>;

const DEFAULT_DAYS = 7;
/** Maximum number of events that one request scans, newest first. */
const MAX_EVENTS = 100_000;

export async function loadPartnersView(query: PartnersQuery, parts: PartnersViewParts): Promise<PartnersView> {
  const { since = findFirstDay(query.now, DEFAULT_DAYS) } = query;
  const { facts, members } = parts;
  if (facts === undefined || facts.states.length === 0) return { since, partners: [] };
  const createWork = (): PartnerWork => ({ tasks: 0, open: 0, tokens: 0, usd: 0 });
  const counted = facts.states.map((state) => ({ state, lent: createWork(), borrowed: createWork() }));
  const balances = new Map(counted.map((each) => [each.state.name, each]));
  const countedFrom = await countWork(Date.parse(since), balances, parts);
  const partners = counted.map(({ state, lent, borrowed }): PartnerLine => {
    const quotas = facts.quotas?.get(state.name);
    return {
      name: state.name,
      ...describeConnection(state, facts, members),
      lent: { ...lent, ...quotas?.lent },
      borrowed: { ...borrowed, ...quotas?.borrowed },
    };
  });
  return { since, partners, countedFrom };
}

function describeConnection(state: PartnerState, { own }: PartnerFacts, members: readonly Member[]) {
  if (state.connections > 0 || isConnectedElsewhere(state, members)) return { connected: true };
  const { problem, fix } = diagnosePartner(state, own);
  return { connected: false, problem, fix };
}

/** Adds the tasks of events since `from` to the balances. Returns the time at which the scan was truncated, if it was. */
async function countWork(from: number, balances: ReadonlyMap<string, Balance>, parts: EventHistoryParts) {
  let count = 0;
  for await (const [, { eventId, at }] of eachRow(parts.tables, 'events')) {
    if (at < from) break;
    const lent = balances.get(parseRequestingOrg(eventId) ?? '')?.lent;
    if (lent === undefined) await countBorrowed(eventId, balances, parts);
    else countLent(eventId, lent, parts);
    if (++count >= MAX_EVENTS) return at;
  }
  return undefined;
}

function countLent(eventId: EventId, work: PartnerWork, { tables }: EventHistoryParts): void {
  // After an approval, the same task continues as a separate event.
  if (toRequestEventId(eventId) === eventId) work.tasks++;
  if (getRow(tables, 'open', eventId) !== undefined) work.open++;
  for (const slot of listSlots(eventId, tables)) {
    const usage = getTaskUsage({ eventId, slot }, tables);
    work.tokens += (usage?.promptTokens ?? 0) + (usage?.completionTokens ?? 0);
    work.usd += (usage?.costNanoUsd ?? 0) / 1e9;
  }
}

async function countBorrowed(eventId: EventId, balances: ReadonlyMap<string, Balance>, parts: EventHistoryParts) {
  const findWork = (general: string) => [...balances].find(([org]) => general.endsWith(borrowedName('', org)))?.[1];
  const isOpen = getRow(parts.tables, 'open', eventId) !== undefined;
  if (!isOpen && !listSlots(eventId, parts.tables).some((slot) => findWork(generalOfSlot(slot)))) return;
  for (const task of (await loadEventHistory(eventId, parts)).tasks) {
    const work = task.plan.own === true ? undefined : findWork(task.general)?.borrowed;
    const result = task.done?.result;
    // Changes that a repository excludes from reviews were never sent to the partner.
    if (work === undefined || task.superseded !== undefined || result?.leftOut !== undefined) continue;
    const usage = result?.lentBy?.usage;
    work.tasks++;
    if (!isEnded(task)) work.open++;
    work.tokens += (usage?.promptTokens ?? 0) + (usage?.completionTokens ?? 0);
    work.usd += usage?.costUsd ?? 0;
  }
}

function listSlots(eventId: EventId, tables: EventHistoryParts['tables']) {
  const names = new Set(listRecordRefs(eventId, tables).flatMap(({ slot }) => slot ?? []));
  return [...names].flatMap((name) => SlotIdSchema.safeParse(name).data ?? []);
}
