import { MAX_ATTEMPTS, type Offer, type OfferReply, RUNNING_INTERVAL_MS } from '../../protocols/dispatch.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import type { EventId, PeerId } from '../../protocols/ids.ts';
import type { GeneralLoad, NodeCard, OfferedGeneral } from '../../protocols/presence.ts';
import type { Result } from '../../protocols/result.ts';
import type { Dispatcher, DispatchHandler } from '../ports/dispatcher.ts';
import type { Committed } from '../ports/journal.ts';
import type { AgentParts } from './context/agent-parts.ts';
import { agentHandlers } from './handlers.ts';
import { type AdmissionState, DRAINING_RETRY_MS } from './tasks/admission.ts';
import { Breaker, MODEL_TRIAL_MS } from './tasks/breaker.ts';
import { DirectJob } from './tasks/direct-job.ts';
import { Executions } from './tasks/executions.ts';
import { Inbox, type InboxTask, type TaskId, taskKey } from './tasks/inbox.ts';
import { InboxJob } from './tasks/inbox-job.ts';
import { OfferIntake, type Reservation } from './tasks/offer-intake.ts';
import { onceReady } from './tasks/once-ready.ts';
import { ParkedTasks } from './tasks/parked-tasks.ts';
import { TaskQueue } from './tasks/queue.ts';
import { isAskedElsewhere, isReview, OwnReviews, reviewInstead } from './tasks/redundant-review.ts';
import { ReturningTasks } from './tasks/returning-tasks.ts';
import { TaskStats } from './tasks/stats.ts';
import { successorOf } from './tasks/successor.ts';
import { type AgentHandler, WorkflowRunner } from './workflow/runner.ts';
import { Sessions } from './workflow/session.ts';

export interface GeneralOptions {
  readonly self: NodeCard;
  /** Generals that this node offers. The list may change: call `offersChanged` then. */
  readonly generals: readonly OfferedGeneral[];
  /**
   * How long `stop` waits for running executions, milliseconds. Default 12 000. Of the 25 s for the whole node (W8)
   * servers take 5, executions that are given up 2, and handing on records 4.
   */
  readonly drainMs?: number;
}

/** Generals that others run. This node offers them, and passes the work on (W7). */
export interface BorrowedGenerals {
  /** Undefined for a general of this node. */
  handlerOf(general: string): AgentHandler | undefined;
  /** Whether a person of the other org has decided about a task that waits for that. */
  isDecided(task: TaskId): boolean;
}

export interface GeneralParts extends AgentParts {
  /** Processes the events of every general. Default: roles/general/handlers.ts chooses by general. */
  readonly handler?: AgentHandler | undefined;
  readonly borrowed?: BorrowedGenerals | undefined;
  /** False while this node has too little room for new work (I4). Default: always true. */
  readonly mayAccept?: () => boolean;
  /** Whether this node has every record it has heard of, its own from before a restore included. Default: always true. */
  readonly isReady?: () => boolean;
  readonly dispatcher: Dispatcher;
}

const DRAIN_MS = 12_000;
/** A node that restarted reports its inbox to the owners as soon as connections are up. */
const FIRST_BEAT_MS = 5_000;

/** A task that begins as soon as its record is synced. */
interface ReservedJob extends Reservation {
  readonly job: InboxJob;
}

/** Runs this node's generals: accepts offers into the inbox, executes them, and records the results (W3, W4). */
export class General implements Pick<DispatchHandler, 'offer'> {
  readonly #options: GeneralOptions;
  readonly #parts: GeneralParts;
  readonly #inbox: Inbox;
  readonly #sessions: Sessions;
  readonly #intake: OfferIntake<ReservedJob>;
  readonly #stats = new TaskStats();
  readonly #breaker: Breaker;
  readonly #trials = new Map<string, () => void>();
  readonly #queue: TaskQueue<InboxJob | DirectJob>;
  readonly #executions: Executions<InboxJob | DirectJob>;
  /** Everything in the inbox, by event and slot. */
  readonly #jobs = new Map<string, InboxJob>();
  readonly #parked: ParkedTasks;
  readonly #returning: ReturningTasks;
  readonly #reviews = new OwnReviews();
  /** Tasks that were handed back while the node leaves. */
  readonly #returned = new Set<string>();
  readonly #listeners: (() => void)[] = [];
  #phase: Exclude<AdmissionState['phase'], 'crowded'> = 'starting';
  #cancelBeat: (() => void) | undefined;
  #cancelOpening: (() => void) | undefined;

  constructor(options: GeneralOptions, parts: GeneralParts) {
    const { self, generals } = options;
    this.#options = options;
    this.#parts = parts;
    this.#inbox = new Inbox({ self: self.peer }, parts);
    this.#sessions = new Sessions({ self: self.peer }, parts);
    const takeUp = (task: InboxTask) => this.#continue(task);
    this.#returning = new ReturningTasks(self.peer, { inbox: this.#inbox, log: parts.runtime.log, takeUp });
    this.#intake = new OfferIntake({
      inbox: this.#inbox,
      state: (general) => this.#admissionState(general),
      takeUp,
      reserve: (task) => this.#reserve(task),
      accepted: (task, reserved) => (reserved === undefined ? this.#take(task) : this.#begin(reserved.job)),
    });
    const { tables, borrowed } = parts;
    const isDecided = borrowed && ((task: TaskId) => borrowed.isDecided(task));
    this.#parked = new ParkedTasks({ jobs: this.#jobs, tables, isDecided, resume: (job) => this.#resume(job) });
    this.#breaker = new Breaker(parts.runtime);
    const concurrencyOf = (general: string) => generals.find(({ name }) => name === general)?.concurrency;
    this.#queue = new TaskQueue({ get: concurrencyOf }, () => parts.runtime.monotonic());
    const handlerOf = agentHandlers({ self }, parts);
    const runner = new WorkflowRunner(parts);
    this.#executions = new Executions(options, {
      ...parts,
      handle: (job, general, signal) => {
        const { task, session } = job.promised ?? {};
        const handler = borrowed?.handlerOf(general.name) ?? parts.handler ?? handlerOf(general.name);
        const orders = () => job.orders();
        this.#parked.began(job);
        return handler(
          runner,
          { general, event: job.event, signal, orders, ...(task && { assignment: task }) },
          session,
        );
      },
      queue: this.#queue,
      stats: this.#stats,
      isPassedOn: (general) => borrowed?.handlerOf(general) !== undefined,
      breaker: this.#breaker,
      changed: (ended) => this.#onChange(ended),
      rests: (general) => this.#rest(general),
    });
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /**
   * Resumes what an earlier boot accepted and did not finish, then accepts offers. A node whose disk was restored has
   * finished some of that, and learns it from the others before it is ready.
   */
  async start(): Promise<void> {
    const { isReady = () => true, runtime } = this.#parts;
    await this.#reviews.load(this.#options.generals, this.#parts);
    if (isReady()) return this.#open();
    this.#cancelOpening = onceReady(isReady, runtime, () => {
      this.#open().catch((error: unknown) => runtime.log.error({ error }, 'this node cannot resume its work'));
    });
  }

  async #open(): Promise<void> {
    for (const task of await this.#inbox.load()) await this.#takeUp(task);
    await this.#sessions.tidy();
    // The node may have begun to leave meanwhile.
    if (this.#phase !== 'starting') return;
    this.#phase = 'open';
    this.#beatAfter(FIRST_BEAT_MS);
    this.#executions.pump();
    this.#onChange();
  }

  /**
   * Accepts nothing more, hands back what has not begun, waits for running executions, and gives up the rest for other
   * nodes (W8).
   */
  async stop(): Promise<void> {
    this.#phase = 'draining';
    this.#cancelOpening?.();
    const handedBack = this.#queue.clear().map((job) => this.#return(job));
    await this.#executions.stop(this.#options.drainMs ?? DRAIN_MS);
    await Promise.all(handedBack);
    this.#cancelBeat?.();
    for (const cancel of this.#trials.values()) cancel();
  }

  /** Hands back the waiting tasks of a general that pauses: other nodes may have another key. */
  #rest(general: string): void {
    const waiting = this.#queue.clear((job) => job instanceof InboxJob && job.general === general);
    for (const job of waiting) void this.#return(job);
    this.#trials.get(general)?.();
    const restMs = this.#breaker.restMs(general) ?? 0;
    const timers = [restMs, restMs + MODEL_TRIAL_MS].map((ms) => this.#parts.runtime.after(ms, () => this.#onChange()));
    this.#trials.set(general, () => {
      for (const cancel of timers) cancel();
    });
  }

  /** Begins the tasks of generals that this node offers from now on, and hands back those that it no longer offers. */
  offersChanged(): void {
    const others = this.#queue.clear((job) => job instanceof InboxJob && !this.#isOffered(job.general));
    for (const job of others) void this.#return(job);
    this.#executions.pump();
    this.#onChange();
  }

  /** Reports changes of the load. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Accepts a repeated offer again, without a second record or execution. */
  async offer(from: PeerId, offer: Offer): Promise<OfferReply> {
    const job = this.#jobs.get(taskKey(offer));
    if (job === undefined) return this.#decide(from, offer);
    job.ownedBy(from);
    return { type: 'accept' };
  }

  /** Hands back what is accepted at the moment the node leaves, before the owner hears of it. */
  async #decide(from: PeerId, offer: Offer): Promise<OfferReply> {
    const reply = await this.#intake.decide(taskKey(offer), from, offer);
    const job = this.#jobs.get(taskKey(offer));
    job?.ownedBy(from);
    if (reply.type !== 'accept' || this.#phase !== 'draining') return reply;
    if (job?.hasBegun === false) await this.#return(job);
    return this.#returned.has(taskKey(offer)) ? { type: 'busy', retryAfterMs: DRAINING_RETRY_MS } : reply;
  }

  async #return(job: InboxJob | DirectJob): Promise<void> {
    if (job instanceof InboxJob) {
      this.#jobs.delete(taskKey(job.task));
      this.#returned.add(taskKey(job.task));
    }
    this.#onChange();
    await job.returned();
  }

  load(): GeneralLoad[] {
    return this.#options.generals.map(({ name, capacity }) => ({
      name,
      ...this.#restOf(name),
      running: this.#queue.running(name),
      queued: this.#queue.queued(name),
      capacity,
      ...this.#stats.of(name),
    }));
  }

  /** Why the general accepts no work for now, or a single trial task. */
  #restOf(general: string): Pick<GeneralLoad, 'rest'> {
    const rest = this.#breaker.restOf(general);
    return rest === undefined ? {} : { rest };
  }

  /**
   * Processes an event for a client that waits (`POST /process`): through the same execution as any task, but outside
   * the log.
   * @throws MeshError `general-not-here`, `queue-full`, `overloaded`, or the error of the execution
   */
  async process(general: string, event: MeshEvent): Promise<Result> {
    this.#checkRoom(general);
    const job = new DirectJob(general, event);
    this.#queue.add(job);
    this.#executions.pump();
    return job.result;
  }

  #checkRoom(general: string): void {
    const { generals } = this.#options;
    const capacity = generals.find(({ name }) => name === general)?.capacity;
    if (capacity === undefined) {
      throw new MeshError('general-not-here', { general, offered: generals.map(({ name }) => name).join(', ') });
    }
    if (this.#phase !== 'open') throw new MeshError('overloaded', { reason: `it is ${this.#phase}` });
    if (this.#held(general) >= capacity) throw new MeshError('queue-full', { general, limit: capacity });
  }

  #admissionState(general: string): AdmissionState {
    const { self, generals } = this.#options;
    const { latencyMs } = this.#stats.of(general);
    return {
      cluster: self.cluster,
      generals,
      held: this.#held(general),
      phase: this.#phase === 'open' && this.#parts.mayAccept?.() === false ? 'crowded' : this.#phase,
      now: this.#parts.runtime.wall(),
      ...(latencyMs !== undefined && { latencyMs }),
      rest: this.#restIn(general),
    };
  }

  #restIn(general: string): AdmissionState['rest'] {
    const ms = this.#breaker.restMs(general);
    return ms === undefined ? undefined : { ms, away: this.#breaker.restOf(general)?.service };
  }

  #isOffered(general: string): boolean {
    return this.#options.generals.some(({ name }) => name === general);
  }

  #held(general: string): number {
    return this.#queue.running(general) + this.#queue.queued(general) + this.#intake.accepting(general);
  }

  #onCommit(entries: readonly Committed[]): void {
    for (const entry of entries) {
      if (!entry.decoded.ok) continue;
      const { record } = entry.decoded;
      if (record.type === 'done' && entry.own) this.#reviews.add(this.#jobs.get(taskKey(record))?.task, record.result);
      this.#parked.note(record);
      this.#returning.note(entry);
    }
  }

  #resume({ task }: InboxJob): void {
    this.#jobs.delete(taskKey(task));
    if (this.#phase === 'open') this.#returning.resume(task);
  }

  /** While the node starts, `start` itself resumes everything in the inbox. */
  async #continue(task: InboxTask): Promise<void> {
    if (this.#phase !== 'starting' && !this.#jobs.has(taskKey(task))) await this.#takeUp(task);
  }

  /** Gives up a task whose every execution took the process down. */
  async #takeUp(task: InboxTask): Promise<void> {
    const { begun, spent, lastOwn } = task;
    const mayBegin = lastOwn === undefined || spent < MAX_ATTEMPTS;
    if (mayBegin || this.#sessions.canContinue(task, begun)) return this.#take(task);
    const message = `${begun} executions began and none ended: the process went down each time`;
    await this.#inbox.failed(task, lastOwn, { code: 'internal', message });
  }

  #jobOf(task: InboxTask, beginsAtOnce: boolean): InboxJob {
    const { dispatcher } = this.#parts;
    const own = { inbox: this.#inbox, sessions: this.#sessions };
    const others = () => [...this.#jobs.values()].map((job) => job.task);
    const successor = () =>
      isReview(task, this.#options.generals)
        ? (this.#reviewedFor(task) ?? reviewInstead(task, others(), this.#parts))
        : successorOf(task, others());
    return new InboxJob(task, { ...own, dispatcher, beginsAtOnce, successor });
  }

  /** Undefined for a task that has begun here: it continues. */
  #reviewedFor(task: InboxTask): EventId | undefined {
    return task.lastOwn === undefined ? this.#reviews.for(task) : undefined;
  }

  /** Reserves a place if nothing blocks the task. Acceptance and start are then one record. */
  #reserve(task: InboxTask): ReservedJob | undefined {
    if (this.#phase !== 'open' || this.#jobs.has(taskKey(task))) return undefined;
    if (this.#reviewedFor(task) !== undefined || isAskedElsewhere(task, this.#parts)) return undefined;
    const job = this.#jobOf(task, true);
    if (!this.#queue.beginAtOnce(job)) return undefined;
    return { job, attempt: job.attempt, giveUp: () => this.#giveUp(job) };
  }

  #giveUp(job: InboxJob): void {
    this.#queue.end(job);
    this.#executions.pump();
  }

  #begin(job: InboxJob): void {
    this.#jobs.set(taskKey(job.task), job);
    const isLeaving = this.#phase === 'draining';
    if (!isLeaving && this.#isOffered(job.general)) {
      this.#executions.begin(job);
      return;
    }
    // The task is handed back before it begins, although its record says that it began.
    this.#queue.end(job);
    // While its record was written, the general was withdrawn, for instance because another org stopped lending it.
    if (!isLeaving) void this.#return(job);
  }

  #take(task: InboxTask): void {
    if (this.#jobs.has(taskKey(task))) return;
    const job = this.#jobOf(task, false);
    this.#jobs.set(taskKey(task), job);
    if (this.#phase === 'draining') return;
    // The configuration has changed since, or the org that runs the general has not answered yet.
    if (!this.#isOffered(job.general)) return void this.#return(job);
    this.#queue.add(job);
    if (this.#phase === 'open') this.#executions.pump();
    this.#onChange();
  }

  #beatAfter(ms: number): void {
    this.#cancelBeat = this.#parts.runtime.after(ms, () => {
      for (const job of [...this.#jobs.values()]) {
        job.beat();
        this.#parked.poll(job);
      }
      this.#beatAfter(RUNNING_INTERVAL_MS);
    });
  }

  #end(job: InboxJob): void {
    if (job.parkedFor === undefined) this.#jobs.delete(taskKey(job.task));
    else this.#parked.parked(job);
  }

  #onChange(ended?: InboxJob | DirectJob): void {
    if (ended instanceof InboxJob) this.#end(ended);
    for (const listener of this.#listeners) listener();
  }
}
