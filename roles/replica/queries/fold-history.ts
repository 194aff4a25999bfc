import { comparePositions, type EventId } from '#protocols/ids.ts';
import type { DistributionRecord, SlotPlan } from '#protocols/records/record.ts';
import { withRecordedTrust } from '../../policy/trust.ts';
import { type EventHistory, type Fact, type FactOf, filterByType } from '../tables/event-history.ts';
import { foldEffects } from './fold-effects.ts';
import { countRetries, foldTasks } from './fold-tasks.ts';

/** Folds facts into the history of one event, regardless of order and duplicates. The event has its recorded trust. */
export function foldEventHistory(eventId: EventId, facts: readonly Fact[]): EventHistory {
  const sorted = [...facts].sort((a, b) => comparePositions(a.position, b.position));
  const events = filterByType(sorted, 'event');
  const decisions = filterByType(sorted, 'distribution').sort((a, b) => b.record.revision - a.record.revision);
  const first = events[0];
  const decision = decisions[0];
  const tasks = foldTasks(sorted, decisions);
  const slots = new Set(tasks.map(({ slot }) => slot));
  const isShared = ({ record }: FactOf<'intended'> | FactOf<'effect'>) => !slots.has(record.slot);
  const effects = foldEffects(
    filterByType(sorted, 'intended').filter(isShared),
    filterByType(sorted, 'effect').filter(isShared),
  );
  const retries = countRetries(sorted);
  const end = filterByType(sorted, 'settled').find(({ record }) => (record.retries ?? 0) >= retries);
  return {
    eventId,
    ...(first && {
      event: withRecordedTrust(first.record.event, decision?.record.trust),
      position: first.position,
      receivedAt: first.record.at,
    }),
    ...(first?.record.act !== undefined && { act: first.record.act }),
    ...(decision && { distribution: mergeDistributions(decision, decisions), distributedBy: decision.position.origin }),
    tasks,
    ...(effects.length > 0 && { effects }),
    retries,
    ...(end && { settled: { at: end.record.at, outcome: end.record.outcome }, settledBy: end.position.origin }),
  };
}

/**
 * Returns the last decision with the slots of all others. Two partitioned owners may decide differently, for instance
 * because only one of them knew that another event asked for the same; what either assigned must still be done.
 * @param decisions newest first
 */
function mergeDistributions(
  { record: last }: FactOf<'distribution'>,
  decisions: readonly FactOf<'distribution'>[],
): DistributionRecord {
  const slots = new Map<string, SlotPlan>();
  for (const plan of decisions.flatMap(({ record }) => record.slots)) {
    slots.getOrInsert(plan.slot, plan);
  }
  const deadline = Math.max(...decisions.map(({ record }) => record.deadline));
  const isAssigned = ({ general, cluster }: { readonly general: string; readonly cluster?: string }) =>
    [...slots.values()].some((plan) => plan.general === general && (cluster === undefined || plan.cluster === cluster));
  // compat: 0.2.0 drops this field when it revises a decision.
  const alert = decisions.find(({ record }) => record.alert !== undefined)?.record.alert;
  return {
    ...last,
    ...(alert && { alert }),
    deadline,
    slots: [...slots.values()],
    waiting: last.waiting.filter((each) => !isAssigned(each)),
  };
}
