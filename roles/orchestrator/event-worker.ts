import { omitUndefined } from '#lib/omit-undefined.ts';
import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { buildSlotId, type EventId, type SlotId } from '#protocols/ids.ts';
import { isSlotOfGeneral } from '#protocols/orgs/lent-work.ts';
import type { DistributionRecord, MeshRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import { HOUR_MS, timestamp } from '#protocols/time.ts';
import { getPlan } from '../policy/alerts.ts';
import { getPushHeadState } from '../policy/supersede.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import { explainDeadLetter } from '../replica/queries/borrowed-tasks.ts';
import {
  combineTaskOutcomes,
  type EventHistory,
  type EventOutcome,
  type Fact,
  filterByType,
  isEnded,
  type Task,
} from '../replica/tables/event-history.ts';
import type { Adviser, LoadedFacts } from './adviser.ts';
import type { OpenEvent, OpenEvents } from './open-events.ts';
import type { Planner } from './planner.ts';
import { isRanked } from './routing/distribution.ts';
import type { ActDeduplicator } from './same-act.ts';
import { findHolder } from './task/holders.ts';
import type { TaskScheduler } from './task/scheduler.ts';

/** How long a task whose deadline passed while nodes were off waits for its last attempt (W4). */
export const LAST_CHANCE_MS = HOUR_MS;

export interface EventWorkerOptions {
  /** How long to keep trying a slot. */
  readonly deadlineMs: number;
  /** How long to wait for a general that nobody offers. */
  readonly waitingDeadlineMs: number;
}

export interface EventWorkerParts {
  readonly journal: Journal;
  readonly events: OpenEvents;
  readonly planner: Planner;
  readonly acts: ActDeduplicator;
  readonly scheduler: TaskScheduler;
  readonly advisers: readonly Adviser[];
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/**
 * Writes what the owner of an event decides about it: distributions, the ends of slots that nobody will do, and the end
 * of the event. Each step writes at most one of these.
 */
export class EventWorker {
  readonly #options: EventWorkerOptions;
  readonly #parts: EventWorkerParts;
  /** Monotonic milliseconds. */
  readonly #startedAt: number;

  constructor(options: EventWorkerOptions, parts: EventWorkerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#startedAt = parts.runtime.monotonic();
  }

  /**
   * Resolves to true if a record was written, so that the history must be read again. Must not run twice at once for
   * one event.
   * @param canAct false once the event has ended or has another owner, which may happen during every read
   */
  step(event: OpenEvent, history: EventHistory, canAct: () => boolean): Promise<boolean> {
    return this.#parts.acts.runStep(history, async (isDuplicate) => {
      if (!canAct()) return false;
      if (isDuplicate && history.event !== undefined)
        return this.#write(this.#parts.planner.decideDuplicate(history.event), event, history);
      if (this.#decisionDeadline(history) !== undefined) return false;
      await this.#executeCommands(history, canAct);
      return this.#continue(event, history, canAct);
    });
  }

  async #continue(event: OpenEvent, initial: EventHistory, canAct: () => boolean): Promise<boolean> {
    const loaded = new Map<Adviser, unknown>();
    for (const adviser of this.#parts.advisers) {
      const load = initial.event && adviser.planLoad?.(initial.event);
      const facts = load && (await load());
      if (facts !== undefined) loaded.set(adviser, facts);
    }
    // Records about this event may have arrived while those of other events were read.
    const history = loaded.size > 0 ? await this.#parts.events.loadHistory(event) : initial;
    // The scheduler has dropped this event's tasks. Handing them back would block their subject forever.
    if (!canAct()) return false;
    const record =
      this.#nextDecision(event, history, loaded) ??
      this.#nextSlotEnding(event, history, loaded) ??
      this.#buildSettlement(event, history);
    if (record === undefined) return false;
    try {
      return await this.#write(record, event, history);
    } catch (error) {
      // Every retry would fail too, and the event would block its subject. Tasks of an earlier decision must not end.
      if (history.distribution !== undefined || !hasCode(error, 'record-too-large')) throw error;
      this.#parts.runtime.log.error(
        { eventId: event.id, problem: errorMessage(error) },
        'event failed permanently: its decision is too large to store; send it again to fewer generals or clusters',
      );
      return this.#write(this.#buildSettled(event.id, 'dead'), event, history);
    }
  }

  async #write(record: MeshRecord, event: OpenEvent, history: EventHistory): Promise<true> {
    const position = await this.#parts.journal.append(record);
    this.#parts.events.add(event, position, record);
    this.#report(event.id, history.tasks, record);
    return true;
  }

  /**
   * Returns the first decision about an event, and the end of the event if no general gets it, to be written in the
   * same commit group. Returns nothing if the decision cannot be made yet.
   */
  decideAhead(event: MeshEvent, receivedAt: number): MeshRecord[] {
    if (this.#awaitsUntil(event) !== undefined) return [];
    if (this.#parts.advisers.some((each) => each.planRecords?.(event) ?? each.planLoad?.(event))) return [];
    try {
      const decision = this.#parts.planner.decideFirst(event, receivedAt);
      const hasWork = decision.slots.length > 0 || decision.waiting.length > 0;
      const records = hasWork ? [decision] : [decision, this.#buildSettled(event.id, combineTaskOutcomes([]))];
      for (const record of records) this.#report(event.id, [], record);
      return records;
    } catch (error) {
      this.#parts.runtime.log.error(
        { eventId: event.id, problem: errorMessage(error) },
        'cannot route event before its commit; routing it afterwards instead',
      );
      return [];
    }
  }

  /**
   * Returns the end of an event, to be written in the same commit group as the last result; undefined while work is
   * left.
   */
  endAhead(event: OpenEvent, history: EventHistory): MeshRecord | undefined {
    const record = history.settled === undefined ? this.#buildSettlement(event, history) : undefined;
    if (record !== undefined) this.#report(event.id, history.tasks, record);
    return record;
  }

  /**
   * Monotonic milliseconds at which waiting for a general, for an adviser or for more alerts ends; undefined if the
   * event waits for none of them.
   */
  waitDeadline(open: OpenEvent, history: EventHistory): number | undefined {
    const { event, distribution } = history;
    const startsAt = open.postponedUntil;
    if (startsAt !== undefined) return this.#toMonotonic(startsAt);
    if (distribution !== undefined) return distribution.waiting.length > 0 ? this.#waitingDeadline(history) : undefined;
    // The wait may have ended since the step, and nothing else would wake the event.
    return event && (this.#decisionDeadline(history) ?? this.#parts.runtime.monotonic());
  }

  #awaitsUntil(event: MeshEvent): number | undefined {
    return this.#parts.advisers.flatMap((adviser) => adviser.awaitsUntil?.(event) ?? [])[0];
  }

  /** Applies only before the first decision. */
  #decisionDeadline({ event, distribution }: EventHistory): number | undefined {
    return event === undefined || distribution !== undefined ? undefined : this.#awaitsUntil(event);
  }

  /** Executes commands before the first decision. Idempotent: a repeat after a crash writes the same records. */
  async #executeCommands({ event, distribution, receivedAt }: EventHistory, canAct: () => boolean): Promise<void> {
    const { advisers, journal, runtime } = this.#parts;
    if (event === undefined || distribution !== undefined) return;
    const builders = advisers.flatMap((adviser) => adviser.planRecords?.(event) ?? []);
    if (builders.length === 0) return;
    const at = receivedAt ?? timestamp(runtime);
    const records = (await Promise.all(builders.map((build) => build(at)))).flat();
    if (!canAct()) return;
    await Promise.all(records.map((record) => journal.append(record)));
    runtime.log.debug({ eventId: event.id, by: event.actor, records: records.length }, 'commands executed');
  }

  #nextDecision(event: OpenEvent, history: EventHistory, loaded: LoadedFacts): DistributionRecord | undefined {
    const { planner, runtime } = this.#parts;
    const { distribution } = history;
    if (history.event === undefined) return undefined;
    if (distribution === undefined)
      return planner.decideFirst(history.event, history.receivedAt ?? runtime.wall(), loaded);
    const isWaiting = distribution.waiting.length > 0;
    if (!isWaiting && !event.replan) return undefined;
    const cancelled = this.#findCancelledWaiting(event, distribution);
    if (cancelled.length > 0) return planner.giveUpWaiting(distribution, cancelled);
    event.replan = false;
    const revised = planner.revise(distribution, history.event, this.#listTakenSlots(history));
    if (revised !== undefined || !isWaiting || runtime.monotonic() < this.#waitingDeadline(history)) return revised;
    for (const { general, reason } of distribution.waiting) {
      runtime.log.warn(
        { eventId: event.id, general, reason },
        'timed out waiting for a node that runs the general; giving up on its task',
      );
    }
    return planner.giveUpWaiting(distribution);
  }

  /** Any orchestrator may record a cancellation, but only the owner ends the waiting. */
  #findCancelledWaiting(event: OpenEvent, { waiting }: DistributionRecord): DistributionRecord['waiting'] {
    const dropped = new Set(
      filterByType(this.#parts.events.factsOf(event), 'dropped').map(({ record }) => record.slot),
    );
    return waiting.filter(({ general, cluster }) => dropped.has(buildSlotId(general, cluster)));
  }

  #listTakenSlots(history: EventHistory): Set<SlotId> {
    const { scheduler } = this.#parts;
    return new Set(history.tasks.map(({ slot }) => slot).filter((slot) => scheduler.isTaken(history.eventId, slot)));
  }

  #nextSlotEnding(event: OpenEvent, history: EventHistory, loaded: LoadedFacts): MeshRecord | undefined {
    if (loaded.size > 0) this.#supersedeTasks(event, history, loaded);
    this.#drive(event, history);
    for (const [slot, ending] of event.endings) {
      event.endings.delete(slot);
      const task = history.tasks.find((each) => each.slot === slot);
      if (task === undefined || isEnded(task)) continue;
      const round = ending.type === 'dead' && task.round > 0 && { round: task.round };
      const cause = ending.type === 'dead' && omitUndefined({ partner: explainDeadLetter(task) });
      return withVersion({
        at: timestamp(this.#parts.runtime),
        eventId: event.id,
        slot,
        ...ending,
        ...round,
        ...cause,
      });
    }
    return undefined;
  }

  #supersedeTasks(event: OpenEvent, { event: body, eventId, tasks }: EventHistory, loaded: LoadedFacts): void {
    const { scheduler } = this.#parts;
    const isIdle = (task: Task) =>
      !isEnded(task) && !scheduler.isTaken(eventId, task.slot) && findHolder(task) === undefined;
    const needless =
      body &&
      [...loaded].flatMap(([adviser, facts]) => adviser.findSuperseded?.(body, tasks.filter(isIdle), facts) ?? []);
    for (const [slot, by] of needless ?? []) {
      scheduler.withdraw(eventId, slot);
      event.endings.set(slot, { type: 'superseded', by });
    }
  }

  /** Passes the tasks to the scheduler, which may end a task or ask for a new decision at once. */
  #drive(event: OpenEvent, history: EventHistory): void {
    const { distribution } = history;
    if (distribution === undefined) return;
    const { subject, number, isQuestion } = distribution;
    const head = history.event && getPushHeadState(history.event);
    event.postponedUntil = undefined;
    for (const task of history.tasks) {
      const startsAt = getPlan(distribution.alert, task)?.startsAt ?? 0;
      if (startsAt > this.#parts.runtime.wall()) {
        event.postponedUntil = Math.min(startsAt, event.postponedUntil ?? startsAt);
        continue;
      }
      if (event.endings.get(task.slot)?.type === 'superseded') continue;
      const deadline = Math.max(distribution.deadline, (task.retried?.at ?? 0) + this.#options.deadlineMs);
      const isReview = distribution.review?.generals.some((general) => isSlotOfGeneral(task.plan, general)) === true;
      const { model, team } = task.plan;
      // A dead letter is usually retried after its general was fixed.
      const definitions = (task.retried && this.#parts.planner.describeSet().definitions) ?? distribution.definitions;
      const terms = omitUndefined({ isQuestion, model, team, definitions });
      const needs = history.event && this.#parts.planner.needsOf(history.event, task.general, model);
      this.#parts.scheduler.update({ eventId: event.id, subject, number, deadline, ...terms }, task, {
        ...(head && !isReview && { head }),
        needs,
        repository: history.event?.repository,
        deadlines: () => {
          const abandonAt = this.#abandonDeadline(history, task.retried?.at);
          // The briefs of a campaign are approved together, and may be queued for days.
          const giveUpAt = needs?.proposal ? abandonAt : this.#retryDeadline(event, task, history);
          return { giveUpAt, abandonAt, lastChanceMs: this.#lastChanceMs };
        },
      });
    }
  }

  #buildSettlement(event: OpenEvent, history: EventHistory): MeshRecord | undefined {
    const outcome = deriveOutcome(history);
    if (outcome === undefined) return undefined;
    const decisions = filterByType(this.#parts.events.factsOf(event), 'distribution').length;
    return {
      ...this.#buildSettled(event.id, outcome),
      ...(history.retries > 0 && { retries: history.retries }),
      ...(decisions > 1 && { decisions }),
    };
  }

  #buildSettled(eventId: EventId, outcome: EventOutcome): Extract<MeshRecord, { type: 'settled' }> {
    return withVersion({ type: 'settled', at: timestamp(this.#parts.runtime), eventId, outcome });
  }

  get #lastChanceMs(): number {
    return Math.min(LAST_CHANCE_MS, this.#options.deadlineMs, this.#options.waitingDeadlineMs);
  }

  /** An operator's retry restarts the deadline. */
  #retryDeadline(event: OpenEvent, { slot, retried }: Task, history: EventHistory): number {
    const rankedAt = findFirstRankedTime(this.#parts.events.factsOf(event), slot);
    if (rankedAt === undefined) return this.#abandonDeadline(history, retried?.at);
    return this.#toMonotonic(Math.max(rankedAt, retried?.at ?? 0) + this.#options.deadlineMs);
  }

  /** If the deadline passed while this node was off, the node of a missing general may be about to start too. */
  #waitingDeadline(history: EventHistory): number {
    return Math.max(this.#abandonDeadline(history), this.#startedAt + this.#lastChanceMs);
  }

  #abandonDeadline({ receivedAt }: EventHistory, retriedAt = 0): number {
    return this.#toMonotonic(
      Math.max(receivedAt ?? timestamp(this.#parts.runtime), retriedAt) + this.#options.waitingDeadlineMs,
    );
  }

  /** Records hold deadlines in wall-clock time; waiting uses the monotonic clock. */
  #toMonotonic(wall: number): number {
    const { runtime } = this.#parts;
    return runtime.monotonic() + (wall - runtime.wall());
  }

  #report(eventId: EventId, tasks: readonly Task[], record: MeshRecord): void {
    const { meter, runtime } = this.#parts;
    const { log } = runtime;
    if (record.type === 'distribution') {
      const { revision, rule, strategy, slots, waiting } = record;
      if (revision === 0) meter.count('mindos_distributions_total', { strategy: toStrategyLabel(strategy) });
      log.debug({ eventId, revision, rule, slots: slots.length, waiting: waiting.length }, 'event distributed');
    } else if (record.type === 'dead') {
      log.warn(
        { eventId, slot: record.slot, reason: record.reason },
        'task failed permanently; fix the cause, then run `mindmesh dlq retry EVENT`',
      );
    } else if (record.type === 'superseded') {
      log.debug({ eventId, slot: record.slot, by: record.by }, 'task superseded');
    } else if (record.type === 'settled') {
      for (const { state } of tasks) meter.count('mindmesh_tasks_ended_total', { outcome: state });
      log.debug({ eventId, outcome: record.outcome }, 'event settled');
    }
  }
}

/** Wall-clock time of the first decision that ranked a node for the slot, which starts the retry deadline. */
function findFirstRankedTime(facts: readonly Fact[], slot: SlotId): number | undefined {
  const times = facts.flatMap(({ record }) => {
    if (record.type !== 'distribution') return [];
    const plan = record.slots.find((each) => each.slot === slot);
    return plan?.candidates.some(isRanked) ? [record.at] : [];
  });
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Metric labels are a closed set: several strategies at once count as `mixed`. */
function toStrategyLabel(strategy: string): string {
  return strategy.includes(',') ? 'mixed' : strategy;
}

/** Returns the outcome of an event whose slots have all ended; undefined while work is left. */
export function deriveOutcome({ distribution, tasks }: EventHistory): EventOutcome | undefined {
  if (distribution === undefined || distribution.waiting.length > 0 || !tasks.every(isEnded)) return undefined;
  return combineTaskOutcomes(tasks);
}
