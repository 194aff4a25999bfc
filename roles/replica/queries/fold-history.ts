import { comparePositions, type EventId } from '../../../protocols/ids.ts';
import type { DistributionRecord, SlotPlan } from '../../../protocols/records/record.ts';
import { type Fact, type FactOf, ofType, type Story } from '../tables/event-history.ts';
import { foldEffects } from './fold-effects.ts';
import { foldTasks, retriesOf } from './fold-tasks.ts';

/** Folds facts into the story of one event, in whatever order and however often they arrived. */
export function foldStory(eventId: EventId, facts: readonly Fact[]): Story {
  const sorted = [...facts].sort((a, b) => comparePositions(a.position, b.position));
  const events = ofType(sorted, 'event');
  const decisions = ofType(sorted, 'distribution').sort((a, b) => b.record.revision - a.record.revision);
  const first = events[0];
  const decision = decisions[0];
  const tasks = foldTasks(sorted, decisions);
  const slots = new Set(tasks.map(({ slot }) => slot));
  const isShared = ({ record }: FactOf<'intended'> | FactOf<'effect'>) => !slots.has(record.slot);
  const effects = foldEffects(ofType(sorted, 'intended').filter(isShared), ofType(sorted, 'effect').filter(isShared));
  const retries = retriesOf(sorted);
  const end = ofType(sorted, 'settled').find(({ record }) => (record.retries ?? 0) >= retries);
  return {
    eventId,
    ...(first && { event: first.record.event, position: first.position, receivedAt: first.record.at }),
    ...(first?.record.act !== undefined && { act: first.record.act }),
    ...(decision && { distribution: joined(decision, decisions), distributedBy: decision.position.origin }),
    tasks,
    ...(effects.length > 0 && { effects }),
    retries,
    ...(end && { settled: { at: end.record.at, outcome: end.record.outcome }, settledBy: end.position.origin }),
  };
}

/**
 * Returns the last decision with the slots of all others. Two owners that were cut off from each other may decide
 * differently, for instance because only one of them knew that another event asked for the same; what either gave out
 * must still be done.
 * @param decisions newest first
 */
function joined(
  { record: last }: FactOf<'distribution'>,
  decisions: readonly FactOf<'distribution'>[],
): DistributionRecord {
  const slots = new Map<string, SlotPlan>();
  for (const plan of decisions.flatMap(({ record }) => record.slots)) {
    if (!slots.has(plan.slot)) slots.set(plan.slot, plan);
  }
  const deadline = Math.max(...decisions.map(({ record }) => record.deadline));
  const isGivenOut = ({ general, cluster }: { readonly general: string; readonly cluster?: string | undefined }) =>
    [...slots.values()].some((plan) => plan.general === general && (cluster === undefined || plan.cluster === cluster));
  return {
    ...last,
    deadline,
    slots: [...slots.values()],
    waiting: last.waiting.filter((each) => !isGivenOut(each)),
  };
}
