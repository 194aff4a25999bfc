import type { ConcernFacts } from '../../../operator/health/concerns/concern.ts';
import { checkPostponedTasks, checkUnavailableServices } from '../../../operator/health/concerns/work.ts';
import { DeadLetters } from '../../../operator/work/dead-letters.ts';
import { listTasksAndReviews } from '../../../operator/work/task-list.ts';
import { listWaitingTasks } from '../../../operator/work/waiting-work.ts';
import type { DeadLetter, TaskLine } from '../../../protocols/api/work.ts';
import { type EventId, EventIdSchema } from '../../../protocols/ids.ts';
import { BACKOFF_CAP_MS } from '../../../roles/policy/backoff.ts';
import { isEnded } from '../../../roles/replica/tables/event-history.ts';
import type { Observer } from './observer.ts';
import { PROBLEMS } from './outages.ts';
import { endOf, isCalm, type Schedule } from './schedule.ts';
import type { World } from './world.ts';

const ALL = { limit: 10_000 };
/** Time for an event to be routed, or a dead letter to be written, and for every node to learn of it. */
const SLACK_MS = 45_000;
/** This long after the last failure, no general is paused any more. */
export const QUIET_MS = BACKOFF_CAP_MS + 120_000;

/** A person who reads `tasks`, `dlq ls` and the concerns of `status` about work on an orchestrator, and judges what they say. */
export class SimOperator {
  readonly #schedule: Schedule;
  readonly #world: World;
  readonly #observer: Observer;

  constructor(schedule: Schedule, world: World, observer: Observer) {
    this.#schedule = schedule;
    this.#world = world;
    this.#observer = observer;
  }

  /**
   * Reads all three, and retries the dead letters that can succeed now.
   * @param isRepaired a key was replaced or a budget raised, so postponed tasks are retried too
   */
  visit(isRepaired: boolean): void {
    const { clock } = this.#world;
    this.#visit(isRepaired).catch((error: unknown) => {
      if (isCalm(this.#schedule, clock.now, clock.now)) this.#report(undefined, `a command failed: ${error}`);
    });
  }

  async #visit(isRepaired: boolean): Promise<void> {
    const node = this.#world.running().find(({ orchestrator }) => orchestrator !== undefined);
    if (node === undefined) return;
    const parts = { journal: node.replica, tables: node.replica.tables, runtime: node.runtime };
    const dlq = new DeadLetters({ ...parts, findEvent: async (id) => EventIdSchema.parse(id) });
    const [{ items: tasks }, { items: letters }] = [await listTasksAndReviews(ALL, parts), await dlq.list(ALL)];
    for (const letter of letters) this.#judgeCause(letter);
    for (const [eventId, ackedAt] of this.#observer.acked) this.#judgeListing(eventId, ackedAt, tasks, letters);
    const members = node.roster.members();
    const facts = { members, waiting: await listWaitingTasks(members, parts) };
    this.#judgeStatus(facts, tasks);
    const postponed = tasks.filter(({ nextAttemptAt }) => isRepaired && nextAttemptAt !== undefined);
    for (const { eventId, slot } of [...letters, ...postponed]) {
      if (this.#world.outages.badInputs.has(eventId) || !node.isAlive()) continue;
      this.#observer.retries.push({ eventId, at: this.#world.clock.now });
      await dlq.retryIfStopped(eventId, slot);
    }
  }

  /** Each task of an accepted event has ended, or is listed, and does not wait beyond its deadline. */
  #judgeListing(eventId: EventId, ackedAt: number, lines: readonly TaskLine[], letters: readonly DeadLetter[]): void {
    const { now } = this.#world.clock;
    if (now - ackedAt < SLACK_MS || !isCalm(this.#schedule, ackedAt, now)) return;
    const { distribution, tasks } = this.#observer.storyOf(eventId);
    if (distribution === undefined && !this.#observer.outcomes.has(eventId)) this.#report(eventId, 'it is not routed');
    const { deadlineMs = Number.POSITIVE_INFINITY } = this.#schedule.failingWork ?? {};
    const retry = this.#observer.retries.findLast((each) => each.eventId === eventId);
    const isOverdue = now > (retry?.at ?? ackedAt) + deadlineMs + SLACK_MS;
    for (const task of tasks) {
      const { slot, state } = task;
      const isListed = [...lines, ...letters].some((each) => each.eventId === eventId && each.slot === slot);
      if (!isListed && (state === 'dead' || !isEnded(task)))
        this.#report(eventId, `${slot} is ${state}, and not listed`);
      if (isOverdue && (state === 'offered' || state === 'failed'))
        this.#report(eventId, `${slot} still waits after its deadline, although its nodes are up`);
    }
  }

  /** `status` names a spent budget while a task waits for it, and nothing once the failures are over. */
  #judgeStatus(facts: Pick<ConcernFacts, 'members' | 'waiting'>, tasks: readonly TaskLine[]): void {
    const { now } = this.#world.clock;
    const checks = [checkUnavailableServices, checkPostponedTasks];
    // These checks read no other facts.
    const status = checks.flatMap((check) => check(facts as ConcernFacts).map(({ problem }) => problem)).join('; ');
    const unpaid = tasks.find(({ note, eventId }) => note?.includes('budget') && !this.#isRetried(eventId));
    if (unpaid && !status.includes('budget')) this.#report(unpaid.eventId, 'status does not name the spent budget');
    const failed = this.#observer.begins.filter(({ failure }) => failure !== undefined);
    if (status !== '' && failed.every(({ endedAt = now }) => endedAt + QUIET_MS <= now))
      this.#report(failed.at(-1)?.eventId, `status still says: ${status}`);
  }

  /** A retried task shows its last failure until it starts, but no longer waits for that to end. */
  #isRetried(eventId: EventId): boolean {
    const { begins, retries } = this.#observer;
    const beganAt = begins.findLast((each) => each.eventId === eventId)?.at ?? 0;
    return retries.some((each) => each.eventId === eventId && each.at > beganAt);
  }

  /** A dead letter names a failure that the schedule caused while its task was open. */
  #judgeCause({ eventId, slot, reason, repository }: DeadLetter): void {
    const { failingWork, faults } = this.#schedule;
    const [from, { now }] = [this.#observer.acked.get(eventId) ?? 0, this.#world.clock];
    // A general may still be paused for a failure that is over.
    const met = faults.filter((fault) => fault.at <= now && endOf(fault) + BACKOFF_CAP_MS >= from);
    const causes = met.flatMap((fault) => {
      if (fault.type === 'budget') return fault.repository === repository ? ['budget'] : [];
      return fault.type === 'away' ? ['unavailable'] : fault.type === 'key rejected' ? [PROBLEMS.key] : [];
    });
    const named = this.#world.outages.badInputs.has(eventId) ? [PROBLEMS.input, ...causes] : causes;
    const mayHaveOthers = failingWork !== undefined && !isCalm(this.#schedule, from, now);
    if (!mayHaveOthers && !named.some((cause) => reason.includes(cause)))
      this.#report(eventId, `the dead letter of ${slot} has a false cause: ${reason}`);
    this.#observer.deadLetters.add(eventId);
  }

  #report(eventId: EventId | undefined, what: string): void {
    this.#observer.unaccounted.push({ eventId, what });
  }
}
