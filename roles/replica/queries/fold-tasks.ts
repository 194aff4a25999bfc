import { sumBy } from '#lib/sum.ts';
import { comparePositions, type Position, type SlotId } from '#protocols/ids.ts';
import type { RecordType, SlotPlan } from '#protocols/records/record.ts';
import {
  type Attempt,
  type Fact,
  type FactOf,
  filterByType,
  type RecordedTaskState,
  type Task,
} from '../tables/event-history.ts';
import { foldEffects } from './fold-effects.ts';

/** @param decisions newest first */
export function foldTasks(facts: readonly Fact[], decisions: readonly FactOf<'distribution'>[]): Task[] {
  const plans = decisions.flatMap(({ record }) => record.slots);
  return [...Map.groupBy(plans, ({ slot }) => slot).values()].map((revisions) => foldTask(facts, revisions));
}

/** Returns how often operators retried slots of the event, summed over all slots. */
export function countRetries(facts: readonly Fact[]): number {
  const rounds = new Map<SlotId, number>();
  for (const { record } of filterByType(facts, 'retried')) {
    rounds.set(record.slot, Math.max(rounds.get(record.slot) ?? 0, record.round));
  }
  return sumBy([...rounds.values()], (round) => round);
}

/** Records about slots that the event's owner or an operator writes. They count from any node. */
const OWNER_RECORD_TYPES: ReadonlySet<RecordType> = new Set(['superseded', 'dead', 'retried', 'dropped']);

/**
 * @param revisions newest first. Apart from owners, only nodes that some decision ranked for the slot may report about
 * it (W3).
 */
function foldTask(facts: readonly Fact[], revisions: readonly SlotPlan[]): Task {
  const plan = revisions[0] as SlotPlan;
  const assigned = new Set(
    revisions.flatMap((each) => each.candidates.filter((c) => c.rank !== undefined).map((c) => c.peer)),
  );
  const slotFacts = facts.filter(
    ({ record, position }) =>
      'slot' in record &&
      record.slot === plan.slot &&
      (OWNER_RECORD_TYPES.has(record.type) || assigned.has(position.origin)),
  );
  const parts = {
    attempts: foldAttempts(slotFacts),
    effects: foldEffects(filterByType(slotFacts, 'intended'), filterByType(slotFacts, 'effect')),
    ...foldAcceptance(slotFacts),
    ...foldRound(slotFacts),
    ...foldEnds(slotFacts),
  };
  return {
    slot: plan.slot,
    general: plan.general,
    cluster: plan.cluster,
    plan,
    ...parts,
    state: deriveTaskState(parts),
  };
}

/** An execution that began. */
export interface ExecutionStart {
  readonly position: Position;
  readonly attempt: number;
  readonly at: number;
  /** When its node handed the task back afterwards, which ended the execution. */
  readonly returnedAt?: number;
}

/**
 * Returns the executions of one slot that began, either with a `started` record or with an `accepted` record that names
 * an `attempt`. An acceptance that was handed back began nothing, unless its node accepted the task again before it
 * handed the task back.
 */
export function findExecutionStarts(slotFacts: readonly Fact[]): ExecutionStart[] {
  const handBacks = filterByType(slotFacts, 'handed-back');
  const accepted = filterByType(slotFacts, 'accepted');
  const startedImmediately = accepted.filter(({ position }) => {
    const next = accepted.map((each) => each.position).filter((each) => isLaterFromSameNode(each, position));
    return !handBacks.some(
      (each) =>
        isLaterFromSameNode(each.position, position) &&
        !next.some((again) => isLaterFromSameNode(each.position, again)),
    );
  });
  return [...filterByType(slotFacts, 'started'), ...startedImmediately].flatMap(
    ({ position, record: { attempt, at } }) => {
      if (attempt === undefined) return [];
      const returnedAt = handBacks.find((each) => isLaterFromSameNode(each.position, position))?.record.at;
      return [{ position, attempt, at, returnedAt }];
    },
  );
}

/** Failure of an execution that was interrupted, for instance by a crash, and whose node then handed the task back. */
const HANDED_BACK_FAILURE = { code: 'left', message: 'the node handed the task back before the attempt finished' };

function foldAttempts(slotFacts: readonly Fact[]): Attempt[] {
  const failures = filterByType(slotFacts, 'failed');
  return findExecutionStarts(slotFacts)
    .map(({ position, attempt, at, returnedAt }) => {
      const failure = failures.find((f) => f.position.origin === position.origin && f.record.attempt === attempt);
      const handBackFailure = returnedAt === undefined ? undefined : { at: returnedAt, ...HANDED_BACK_FAILURE };
      const failed = failure ? toAttemptFailure(failure.record) : handBackFailure;
      return { number: attempt, by: position.origin, startedAt: at, failed };
    })
    .sort((a, b) => a.number - b.number || a.startedAt - b.startedAt);
}

function toAttemptFailure(record: FactOf<'failed'>['record']): NonNullable<Attempt['failed']> {
  const { at, code, message, fix, final, notBefore, away } = record;
  return { at, code, message, fix, final, notBefore, away };
}

/**
 * Finds the last acceptance that was not handed back. Both records are in one log of that node, or in consecutive ones.
 */
function foldAcceptance(slotFacts: readonly Fact[]): Pick<Task, 'accepted' | 'handedBack'> {
  const handBacks = filterByType(slotFacts, 'handed-back');
  const accepted = filterByType(slotFacts, 'accepted')
    .filter(({ position }) => !handBacks.some((each) => isLaterFromSameNode(each.position, position)))
    .sort((a, b) => a.record.at - b.record.at)
    .at(-1);
  return {
    handedBack: handBacks.map(({ position }) => position.origin),
    ...(accepted && { accepted: { by: accepted.position.origin, at: accepted.record.at } }),
  };
}

function isLaterFromSameNode(later: Position, earlier: Position): boolean {
  return later.origin === earlier.origin && comparePositions(later, earlier) > 0;
}

function foldRound(slotFacts: readonly Fact[]): Pick<Task, 'round' | 'retried'> {
  const retries = filterByType(slotFacts, 'retried').map(({ record }) => record);
  const round = Math.max(0, ...retries.map((each) => each.round));
  const last = retries.filter((each) => each.round === round);
  if (last.length === 0) return { round };
  const attempts = Math.max(...last.map((each) => each.attempts));
  return { round, retried: { at: Math.min(...last.map(({ at }) => at)), attempts } };
}

/** Returns how the slot ended. A dead letter that an operator has retried no longer counts. */
function foldEnds(slotFacts: readonly Fact[]): Pick<Task, 'done' | 'superseded' | 'dead'> {
  const { round } = foldRound(slotFacts);
  const done = filterByType(slotFacts, 'done')[0];
  const superseded = filterByType(slotFacts, 'superseded')[0]?.record;
  const dead = filterByType(slotFacts, 'dead').find(({ record }) => (record.round ?? 0) >= round)?.record;
  const dropped = filterByType(slotFacts, 'dropped').some(({ record }) => record.round >= round);
  return {
    ...(done && { done: { by: done.position.origin, at: done.record.at, result: done.record.result } }),
    ...(superseded && { superseded: { by: superseded.by, at: superseded.at } }),
    ...(dead && { dead: { at: dead.at, reason: dead.reason, dropped } }),
  };
}

function deriveTaskState({
  attempts,
  accepted,
  done,
  superseded,
  dead,
}: Pick<Task, 'attempts' | 'accepted' | 'done' | 'superseded' | 'dead'>): RecordedTaskState {
  if (done) return 'done';
  if (superseded) return 'superseded';
  if (dead) return 'dead';
  const last = attempts.at(-1);
  if (last === undefined) return accepted ? 'accepted' : 'offered';
  if (last.failed) return 'failed';
  // A node that crashed never ends its attempt, and the node that took over may queue the task.
  const hasMoved = accepted && accepted.by !== last.by && attempts.every(({ startedAt }) => startedAt < accepted.at);
  return hasMoved ? 'accepted' : 'running';
}
