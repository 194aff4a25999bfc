import { type Strategy, StrategySchema } from '../../../protocols/dispatch.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { type SlotId, slotOf } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import type { Candidate, DistributionRecord, SlotPlan } from '../../../protocols/records/record.ts';
import { priorityOf } from '../../policy/priority.ts';
import { absentOrgs, lenderFor } from './lender.ts';
import type { Offering } from './offering.ts';
import type { Outlook } from './outlook.ts';
import type { SelectionContext } from './rank.ts';
import type { Routing, Want } from './routes.ts';
import { capabilitiesOf, type Rule } from './rule.ts';
import { SELECTIONS } from './strategies.ts';

export interface Placement {
  readonly slots: readonly SlotPlan[];
  readonly waiting: DistributionRecord['waiting'];
}

/** Chooses the nodes for each requested general. A general that no node can take now waits, with the reason. */
export function place(wants: readonly Want[], subject: string, outlook: Outlook): Placement {
  const slots: SlotPlan[] = [];
  const waiting: DistributionRecord['waiting'] = [];
  for (const want of wants) {
    const { rule, strategy, priority } = want;
    const context = contextOf(want, subject, outlook);
    const general = lenderFor(want, outlook, context);
    const offerings = outlook
      .offerings(general)
      .filter(({ cluster, own }) => (want.clusters?.includes(cluster) ?? true) && (general === want.general || !own));
    const own = offerings.some((each) => each.own) && { own: true as const };
    for (const { cluster, candidates } of SELECTIONS[strategy](offerings, context).parts) {
      const what = { general, ...(cluster !== undefined && { cluster }), rule, strategy, priority };
      if (candidates.some(isRanked)) {
        slots.push({ slot: slotOf(general, cluster), ...what, ...own, candidates: [...candidates] });
      } else {
        // Under its own name, because any org of the rule may take it later.
        waiting.push({
          ...what,
          general: want.general,
          ...whyWaiting(reasonToWait(offerings, candidates), absentOrgs(want, outlook)),
        });
      }
    }
  }
  return { slots, waiting };
}

function contextOf(want: Want, subject: string, outlook: Outlook): SelectionContext {
  const { org, region, nearFirst } = outlook;
  return { org, region, nearFirst, subject, cursor: outlook.cursor(want.general), wanted: want.capabilities };
}

export function isRanked(candidate: Candidate): boolean {
  return candidate.rank !== undefined;
}

function whyWaiting(reason: string, absentOrgs: string[]) {
  if (absentOrgs.length === 0) return { reason };
  const absent = absentOrgs.map((org) => `the partner ${org} is not connected, or does not lend it`);
  return { reason: [reason, ...absent].join('; '), absentOrgs };
}

function reasonToWait(offerings: readonly Offering[], candidates: readonly Candidate[]): string {
  if (candidates.length === 0) return 'nobody offers it';
  const nameOf = (candidate: Candidate) =>
    offerings.find(({ peer }) => peer === candidate.peer)?.node ?? candidate.peer;
  return candidates
    .map((candidate) => `${nameOf(candidate)} in ${candidate.cluster} is ${candidate.reason}`)
    .join('; ');
}

export interface FirstDecision {
  readonly event: MeshEvent;
  readonly routing: Routing;
  readonly placement: Placement;
  /** Position among the events of the subject (W2). */
  readonly number: number;
  /** Wall clock, milliseconds. */
  readonly at: number;
  /** Wall-clock time at which trying ends. */
  readonly deadline: number;
}

export function firstDistribution({ event, routing, placement, ...rest }: FirstDecision): DistributionRecord {
  return {
    v: WIRE_VERSION,
    type: 'distribution',
    ...rest,
    eventId: event.id,
    subject: event.subject,
    kind: event.kind,
    revision: 0,
    rule: routing.rules.join(', '),
    strategy: [...new Set(routing.wants.map(({ strategy }) => strategy))].join(', '),
    priority: routing.priority,
    trust: routing.trust,
    slots: [...placement.slots],
    waiting: placement.waiting,
    ...(routing.repeated.length > 0 && { repeated: [...routing.repeated] }),
  };
}

/** Restores the generals of a decision, so that it can be made again unchanged even if the rules have changed since. */
export function wantsOf(record: DistributionRecord, event: MeshEvent, rules: readonly Rule[]): Want[] {
  const wants = new Map<string, Want>();
  for (const each of [...record.slots, ...record.waiting]) {
    // A slot stays with its org. Otherwise two orgs might do the same work.
    const orgs = record.slots.includes(each as SlotPlan)
      ? undefined
      : rules.find(({ name }) => name === each.rule)?.orgs;
    const clusters = event.data.asked?.clusters;
    wants.set(each.general, {
      general: each.general,
      rule: each.rule ?? record.rule,
      strategy: strategyOf(each.strategy ?? record.strategy),
      priority: priorityOf(each.priority ?? record.priority),
      capabilities: capabilitiesOf(
        rules.find(({ name }) => name === each.rule),
        event,
      ),
      ...(clusters && { clusters }),
      ...(orgs && { orgs }),
    });
  }
  return [...wants.values()];
}

function strategyOf(text: string): Strategy {
  const parsed = StrategySchema.safeParse(text);
  return parsed.success ? parsed.data : 'round_robin';
}

/**
 * Repeats a decision because new nodes have appeared: adds slots that had to wait and nodes that were not ranked. Slots
 * in `taken` (in progress or ended) are unchanged. Returns undefined if the new decision would add nothing.
 */
export function nextDistribution(
  previous: DistributionRecord,
  placement: Placement,
  taken: ReadonlySet<SlotId>,
  times: { readonly at: number; readonly deadline: number },
): DistributionRecord | undefined {
  const kept = previous.slots.map((old) => {
    const again = placement.slots.find(({ slot }) => slot === old.slot);
    return again !== undefined && !taken.has(old.slot) && ranksSomebodyNew(old, again) ? again : old;
  });
  const added = placement.slots.filter(({ slot }) => !previous.slots.some((old) => old.slot === slot));
  if (added.length === 0 && kept.every((plan) => previous.slots.includes(plan))) return undefined;
  const slots = [...kept, ...added];
  return {
    ...previous,
    at: times.at,
    deadline: Math.max(previous.deadline, times.deadline),
    revision: previous.revision + 1,
    slots,
    waiting: placement.waiting.filter((each) => !slots.some(({ slot }) => slot === slotOf(each.general, each.cluster))),
  };
}

function ranksSomebodyNew(old: SlotPlan, again: SlotPlan): boolean {
  const before = new Set(old.candidates.filter(isRanked).map(({ peer }) => peer));
  return again.candidates.some((candidate) => isRanked(candidate) && !before.has(candidate.peer));
}

/**
 * Makes the last decision about generals that nobody offered for too long, or whose work was cancelled. Each gets a
 * slot, so that its end can be recorded.
 * @param ended entries of `previous.waiting`
 */
export function withoutWaiting(previous: DistributionRecord, at: number, ended = previous.waiting): DistributionRecord {
  const waiting = previous.waiting.filter((each) => !ended.includes(each));
  const slots = ended.map(({ reason: _reason, absentOrgs: _absentOrgs, ...what }) => ({
    slot: slotOf(what.general, what.cluster),
    ...what,
    candidates: [],
  }));
  return { ...previous, at, revision: previous.revision + 1, slots: [...previous.slots, ...slots], waiting };
}
