import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { generalOfSlot, type PeerId, type TaskId } from '#protocols/ids.ts';
import { type GeneralLoad, isAppliedGeneral, type NodeCard, type OfferedGeneral } from '#protocols/presence.ts';
import { MAX_ATTEMPTS, type Offer, type OfferReply, RUNNING_INTERVAL_MS } from '#protocols/work/dispatch.ts';
import { REPOSITORY_PAUSED } from '#protocols/work/pause.ts';
import type { Result } from '#protocols/work/result.ts';
import type { AppliedSet } from '../ports/applied-definitions.ts';
import type { ServiceBacklog } from '../ports/endpoints.ts';
import type { Dispatcher, DispatchHandler } from '../ports/mesh/dispatcher.ts';
import type { Meter } from '../ports/runtime.ts';
import type { CommittedRecord } from '../ports/store/journal.ts';
import { isBackgroundWork } from '../replica/queries/background-work.ts';
import type { AppliedGenerals } from './offers/applied-generals.ts';
import { DRAINING_RETRY_MS } from './tasks/admission.ts';
import { CircuitBreaker } from './tasks/breaker.ts';
import { DirectJob } from './tasks/direct-job.ts';
import { Executions } from './tasks/executions.ts';
import { Inbox, type InboxTask, taskKey } from './tasks/inbox.ts';
import { InboxJob } from './tasks/inbox-job.ts';
import { OfferIntake, type QuotaPauses } from './tasks/offer-intake.ts';
import { onceReady } from './tasks/once-ready.ts';
import { ParkedTasks } from './tasks/parked-tasks.ts';
import { TaskQueue } from './tasks/queue.ts';
import { ReturningTasks } from './tasks/returning-tasks.ts';
import type { ScreeningParts } from './tasks/screening.ts';
import { TaskStats } from './tasks/stats.ts';
import type { RedundancyRule } from './tasks/successor.ts';
import { findSupersedingEvent } from './tasks/successor.ts';
import { createNoteAnalysis } from './workflow/analysis.ts';
import { type AgentHandler, WorkflowRunner } from './workflow/runner.ts';
import { Sessions, type SessionsParts } from './workflow/session.ts';

export interface GeneralOptions {
  readonly self: NodeCard;
  /** Generals that this node offers. The list may change: call `offersChanged` then. */
  readonly generals: readonly OfferedGeneral[];
  /**
   * How long `stop` waits for running executions, milliseconds. Default 12 000. Of the node's 25 s shutdown budget
   * (W8), servers take 5, aborted executions 2, and replicating records 4.
   */
  readonly drainMs?: number;
}

/** Generals that other orgs run. This node offers them and forwards the work (W7). */
export interface BorrowedGenerals extends QuotaPauses {
  /** Undefined for a general of this node. */
  handlerOf(general: string): AgentHandler | undefined;
  /** Whether a person of the other org has decided on a task that awaits their approval. */
  isDecided(task: TaskId): boolean;
}

export interface GeneralParts extends SessionsParts, Pick<ScreeningParts, 'skipsService'> {
  /** Returns what does a general's task that runs with this set. Absent: the node only forwards work. */
  readonly handlerOf?: (general: string, set?: AppliedSet) => AgentHandler;
  readonly redundancy?: RedundancyRule;
  readonly meter: Meter;
  readonly borrowed?: BorrowedGenerals;
  /** Absent: this node has not opted in to applied definitions. */
  readonly applied?: AppliedGenerals;
  /** The services that failed their last probe, by endpoint. Call `endpointChanged` after a change. */
  readonly endpointOutages?: ReadonlyMap<string, { readonly since: number }>;
  /** False while this node is too low on resources for new work (I4). Default: always true. */
  readonly mayAccept?: () => boolean;
  /** False while the rest of the forge's rate limit is reserved: background tasks stay queued. Default: always true. */
  readonly hasSpareQuota?: (repository: string) => boolean;
  /**
   * Whether this node has caught up with every log it knows of, including its own from before a restore. Default:
   * always true.
   */
  readonly isReady?: () => boolean;
  readonly dispatcher: Dispatcher;
}

export const DRAIN_MS = 12_000;
/** A node that restarted reports its inbox to the owners as soon as connections are up. */
const FIRST_HEARTBEAT_MS = 5_000;

const BUSY: OfferReply = { type: 'busy', retryAfterMs: DRAINING_RETRY_MS };

const skipPaused: AgentHandler = async () => ({
  ...createNoteAnalysis('Skipped: the applied routes.yaml pauses this repository.'),
  leftOut: REPOSITORY_PAUSED,
});

/** Runs this node's generals: accepts offers into the inbox, executes them, and records the results (W3, W4). */
export class General implements Pick<DispatchHandler, 'offer'> {
  readonly #options: GeneralOptions;
  readonly #parts: GeneralParts;
  readonly #inbox: Inbox;
  readonly #sessions: Sessions;
  readonly #intake: OfferIntake;
  readonly #stats = new TaskStats(() => this.#parts.runtime.monotonic());
  readonly #breaker: CircuitBreaker;
  readonly #halfOpenTimers = new Map<string, () => void>();
  readonly #queue: TaskQueue<InboxJob | DirectJob>;
  readonly #executions: Executions<InboxJob | DirectJob>;
  /** Everything in the inbox, by event and slot. */
  readonly #jobs = new Map<string, InboxJob>();
  readonly #parked: ParkedTasks;
  readonly #returning: ReturningTasks;
  /** Tasks that were released during shutdown. */
  readonly #released = new Set<string>();
  readonly #listeners: (() => void)[] = [];
  #isSuspended = false;
  #cancelHeartbeat: (() => void) | undefined;
  #cancelOpening: (() => void) | undefined;

  constructor(options: GeneralOptions, parts: GeneralParts) {
    const { self, generals } = options;
    this.#options = options;
    this.#parts = parts;
    this.#inbox = new Inbox({ self: self.peer }, parts);
    this.#sessions = new Sessions({ self: self.peer }, parts);
    const takeUp = (task: InboxTask) => this.#continue(task);
    this.#returning = new ReturningTasks(self.peer, { inbox: this.#inbox, log: parts.runtime.log, takeUp });
    const { tables, borrowed } = parts;
    const isDecided = borrowed && ((task: TaskId) => borrowed.isDecided(task));
    this.#parked = new ParkedTasks({
      jobs: this.#jobs,
      tables,
      runtime: parts.runtime,
      isDecided,
      resume: (job) => this.#resume(job),
    });
    this.#breaker = new CircuitBreaker(parts.runtime);
    const concurrencyOf = (general: string) => generals.find(({ name }) => name === general)?.concurrency;
    this.#queue = new TaskQueue({ get: concurrencyOf }, () => parts.runtime.monotonic());
    this.#intake = new OfferIntake(options, {
      ...parts,
      inbox: this.#inbox,
      jobs: this.#jobs,
      queue: this.#queue,
      breaker: this.#breaker,
      stats: this.#stats,
      takeUp,
      accept: (task) => this.#accept(task),
    });
    const runner = new WorkflowRunner(parts);
    this.#executions = new Executions(options, {
      ...parts,
      handle: (job, general, signal) => {
        const { task, session } = job.promised ?? {};
        // A task that has a checkpoint finishes, because it could not be resumed after the pause.
        const isPaused = task !== undefined && session?.position === undefined && parts.applied?.isPaused(job.event);
        const handler = isPaused
          ? skipPaused
          : (borrowed?.handlerOf(general.name) ?? parts.handlerOf?.(general.name, this.#findSet(job, general)));
        if (handler === undefined) throw this.#createNotHereError(general.name);
        const orders = () => job.orders();
        this.#parked.began(job);
        return handler(
          runner,
          {
            general,
            event: job.event,
            actorPermission: job.actorPermission,
            team: job.team,
            signal,
            orders,
            tracer: parts.runtime.tracer,
            assignment: task,
          },
          session,
        );
      },
      queue: this.#queue,
      stats: this.#stats,
      isPassedOn: (general) => borrowed?.handlerOf(general) !== undefined,
      breaker: this.#breaker,
      onChange: (ended) => this.#onChange(ended),
      onCircuitOpen: (general) => this.#openCircuit(general),
    });
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Puts the applied generals on the card. Call it before the node is announced, so that no presence omits them. */
  async prepare(): Promise<void> {
    await this.#parts.applied?.start();
  }

  /**
   * Resumes tasks that an earlier boot accepted and did not finish, then accepts offers. A node restored from a backup
   * has finished some of them, and learns that from its peers before it is ready.
   */
  async start(): Promise<void> {
    const { isReady = () => true, runtime } = this.#parts;
    await this.#parts.redundancy?.start();
    if (isReady()) return this.#open();
    this.#cancelOpening = onceReady(isReady, runtime, () => {
      this.#open().catch((error: unknown) =>
        runtime.log.error(
          { error },
          'cannot resume the tasks in the inbox; this node runs no tasks until it is restarted',
        ),
      );
    });
  }

  async #open(): Promise<void> {
    for (const task of await this.#inbox.load()) await this.#recover(task);
    await this.#sessions.endOrphans();
    // Shutdown may have begun meanwhile.
    if (this.#intake.phase !== 'starting') return;
    this.#intake.phase = 'open';
    this.#scheduleHeartbeat(FIRST_HEARTBEAT_MS);
    this.#executions.pump();
    this.#onChange();
  }

  /**
   * Stops accepting offers, releases queued tasks, waits for running executions, and aborts the rest for other nodes to
   * take over (W8).
   */
  async stop(): Promise<void> {
    this.#intake.phase = 'draining';
    this.#cancelOpening?.();
    this.#parts.applied?.stop();
    const releases = this.#queue.clear().map((job) => this.#release(job));
    await this.#executions.stop(this.#options.drainMs ?? DRAIN_MS);
    await Promise.all(releases);
    this.#cancelHeartbeat?.();
    for (const cancel of this.#halfOpenTimers.values()) cancel();
  }

  /**
   * Gives up every task, because the disk has stalled (L12). The records that say so are written when it responds.
   * Until then the leases are not renewed, so the owners reassign the tasks.
   */
  suspend(): void {
    const stalled = new MeshError('disk-stalled', {});
    this.#isSuspended = true;
    this.#executions.failAll(stalled);
    for (const job of this.#queue.clear()) void this.#release(job);
    for (const job of [...this.#jobs.values()]) if (job.parkedFor !== undefined) void this.#release(job, stalled);
  }

  resume(): void {
    this.#isSuspended = false;
  }

  /** Releases queued tasks when the circuit opens; another node's API key may work. */
  #openCircuit(general: string): void {
    const isPaused = ({ repository }: InboxJob) => this.#breaker.msUntilProbe(general, repository) !== undefined;
    const waiting = this.#queue.clear((job) => job instanceof InboxJob && job.general === general && isPaused(job));
    for (const job of waiting) void this.#release(job);
    this.#halfOpenTimers.get(general)?.();
    const changesMs = [this.#breaker.msUntilProbe(general) ?? 0, this.#breaker.msUntilClosed(general)];
    const timers = changesMs.map((ms) => this.#parts.runtime.after(ms, () => this.#onChange()));
    this.#halfOpenTimers.set(general, () => {
      for (const cancel of timers) cancel();
    });
  }

  /** Starts the tasks of newly offered generals, and releases those of generals that are no longer offered. */
  offersChanged(): void {
    const others = this.#queue.clear((job) => !this.#isOffered(job.general));
    for (const job of others) void this.#release(job);
    this.#executions.pump();
    this.#onChange();
  }

  /** A service that passes its probe again need not wait for the backoff of the tasks that failed meanwhile. */
  endpointChanged(endpoint: string): void {
    const isBack = this.#parts.endpointOutages?.has(endpoint) !== true;
    for (const general of this.#options.generals)
      if (isBack && general.endpoint === endpoint) this.#breaker.close(general.name);
    this.#onChange();
  }

  /** Reports changes of the load. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Idempotent: a repeated offer is accepted again, without a second record or execution. */
  async offer(from: PeerId, offer: Offer): Promise<OfferReply> {
    if (this.#isSuspended) return BUSY;
    const job = this.#jobs.get(taskKey(offer));
    if (job === undefined) return this.#decide(from, offer);
    // The owner can learn of a failure before its job is dropped. After an acceptance, it would wait a whole lease.
    if (job.hasFailed) return { type: 'busy', retryAfterMs: 0 };
    job.ownedBy(from);
    return { type: 'accept' };
  }

  /** Releases a task that was accepted just as shutdown or a stall began, before the owner gets the reply. */
  async #decide(from: PeerId, offer: Offer): Promise<OfferReply> {
    const reply = await this.#intake.decide(from, offer);
    const job = this.#jobs.get(taskKey(offer));
    job?.ownedBy(from);
    if (this.#isSuspended) return BUSY;
    if (reply.type !== 'accept' || this.#intake.phase !== 'draining') return reply;
    if (job?.hasBegun === false) await this.#release(job);
    return this.#released.has(taskKey(offer)) ? BUSY : reply;
  }

  /** @param failure ends the execution of a task that has begun */
  async #release(job: InboxJob | DirectJob, failure?: MeshError): Promise<void> {
    if (job instanceof InboxJob) {
      this.#jobs.delete(taskKey(job.task));
      this.#released.add(taskKey(job.task));
    }
    this.#onChange();
    await (failure && job instanceof InboxJob && job.hasBegun ? job.failed(failure) : job.released());
  }

  load(): GeneralLoad[] {
    return this.#options.generals.map(({ name, capacity }) => ({
      name,
      ...this.#circuitLoad(name),
      running: this.#queue.running(name),
      queued: this.#queue.queued(name),
      capacity,
      ...this.#stats.of(name),
    }));
  }

  /** Lists the generals whose tasks wait behind calls to a service, which may pass its probes and still never answer. */
  listBacklogs(): ServiceBacklog[] {
    const now = this.#parts.runtime.monotonic();
    return this.#options.generals.flatMap(({ name: general, endpoint }) => {
      if (endpoint === undefined || this.#queue.queued(general) === 0 || this.#queue.running(general) === 0) return [];
      return { general, endpoint, silentMs: now - (this.#executions.activeAt(general) ?? now) };
    });
  }

  /** Why the general's circuit is open or half-open, if it is. */
  #circuitLoad(general: string): Pick<GeneralLoad, 'rest'> {
    const rest = this.#intake.findPause(general) ?? this.#breaker.statusOf(general);
    return rest === undefined ? {} : { rest };
  }

  /**
   * Processes an event for a client that waits (`POST /process`): through the same execution as any task, but outside
   * the log.
   * @throws MeshError `general-not-here`, `queue-full`, `overloaded`, or the error of the execution
   */
  async process(general: string, event: MeshEvent): Promise<Result> {
    this.#assertCapacity(general);
    const job = new DirectJob(general, event);
    this.#queue.add(job);
    this.#executions.pump();
    return job.result;
  }

  #assertCapacity(general: string): void {
    const capacity = this.#options.generals.find(({ name }) => name === general)?.capacity;
    if (capacity === undefined) throw this.#createNotHereError(general);
    if (this.#isSuspended) throw new MeshError('disk-stalled', {});
    if (this.#intake.phase !== 'open')
      throw new MeshError('overloaded', { reason: `the node is ${this.#intake.phase}` });
    if (this.#queue.held(general) >= capacity)
      throw new MeshError(
        'queue-full',
        { general, limit: capacity },
        { fix: 'Retry later, or raise generals[].capacity in the configuration of this node.' },
      );
  }

  /** @throws MeshError `general-not-here` if an applied general has lost its definition */
  #findSet(job: InboxJob | DirectJob, general: OfferedGeneral): AppliedSet | undefined {
    const isInInbox = job instanceof InboxJob;
    const needsSet = isAppliedGeneral(general);
    // A task that was accepted before the first set ends without it.
    if (isInInbox && job.task.definitions === undefined && !needsSet) return undefined;
    const set = this.#parts.applied?.chooseSet(isInInbox ? job.task : job);
    if (set === undefined && needsSet) throw this.#createNotHereError(general.name);
    return set;
  }

  #createNotHereError(general: string): MeshError {
    const others = this.#options.generals.map(({ name }) => name).filter((name) => name !== general);
    return new MeshError('general-not-here', { general, offered: others.join(', ') });
  }

  #isOffered(general: string): boolean {
    return this.#options.generals.some(({ name }) => name === general);
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    for (const entry of entries) {
      if (!entry.decoded.ok) continue;
      const { record } = entry.decoded;
      if (record.type === 'done' && entry.own)
        this.#parts.redundancy?.onDone(this.#jobs.get(taskKey(record))?.task, record.result);
      if (record.type === 'retried') this.#endPause(generalOfSlot(record.slot));
      this.#parked.note(record);
      this.#returning.note(entry);
    }
  }

  /** An operator who retries a task expects it to run now. */
  #endPause(general: string): void {
    this.#breaker.close(general);
    this.#onChange();
  }

  #resume({ task }: InboxJob): void {
    this.#jobs.delete(taskKey(task));
    if (this.#intake.phase === 'open') this.#returning.resume(task);
  }

  /** While the node starts, `start` itself resumes everything in the inbox. */
  async #continue(task: InboxTask): Promise<void> {
    if (this.#intake.phase !== 'starting' && !this.#jobs.has(taskKey(task))) await this.#recover(task);
  }

  /** Fails a task whose every execution crashed the process. */
  async #recover(task: InboxTask): Promise<void> {
    const { begun, spent, lastOwn } = task;
    const canBegin = lastOwn === undefined || spent < MAX_ATTEMPTS;
    if (canBegin || this.#sessions.canContinue(task, begun)) return this.#enqueue(task);
    const message = `${begun} executions started and none finished: the process crashed each time`;
    await this.#inbox.failed(task, lastOwn, { code: 'internal', message });
  }

  #createJob(task: InboxTask, beginsAtOnce: boolean): InboxJob {
    const { dispatcher, redundancy } = this.#parts;
    const own = { inbox: this.#inbox, sessions: this.#sessions };
    const others = () => [...this.#jobs.values()].map((job) => job.task);
    const successor = () =>
      redundancy?.appliesTo(task) ? redundancy.findSuccessor(task, others()) : findSupersedingEvent(task, others());
    return new InboxJob(task, {
      isBackground: isBackgroundWork(task.event, this.#parts.tables),
      isDeferred: this.#createQuotaCheck(task),
      ...own,
      dispatcher,
      beginsAtOnce,
      successor,
      isInTurn: () => this.#intake.mayBegin(task),
    });
  }

  #createQuotaCheck({ eventId, slot, event }: InboxTask): () => boolean {
    const { hasSpareQuota, runtime } = this.#parts;
    let isLogged = false;
    return () => {
      if (hasSpareQuota?.(event.repository) !== false) return false;
      if (!isLogged) runtime.log.info({ eventId, slot }, "task deferred: half of the forge's rate limit is used");
      isLogged = true;
      return true;
    };
  }

  /** Records a new task, and then begins or queues it. It holds a place while its record is written. */
  async #accept(task: InboxTask): Promise<void> {
    const job = this.#reserve(task);
    const endWait = job === undefined ? this.#queue.expect(task.general) : undefined;
    try {
      await this.#inbox.accept(task, job?.attempt);
    } catch (error) {
      if (job !== undefined) this.#cancelReservation(job);
      throw error;
    } finally {
      endWait?.();
    }
    if (job === undefined) this.#enqueue(task);
    else this.#begin(job);
  }

  /**
   * Reserves capacity if nothing blocks the task. Acceptance and start are then a single record. The start must be
   * recorded, or a task that crashes its process would be retried forever.
   */
  #reserve(task: InboxTask): InboxJob | undefined {
    if (this.#intake.phase !== 'open' || this.#jobs.has(taskKey(task))) return undefined;
    // What lies ahead of such a task is checked when it leaves the queue.
    if (task.after !== undefined || this.#parts.redundancy?.mayBeRedundant(task)) return undefined;
    const job = this.#createJob(task, true);
    return this.#queue.beginAtOnce(job) ? job : undefined;
  }

  #cancelReservation(job: InboxJob): void {
    this.#queue.end(job);
    this.#executions.pump();
  }

  #begin(job: InboxJob): void {
    this.#jobs.set(taskKey(job.task), job);
    const isDraining = this.#intake.phase === 'draining';
    if (!isDraining && !this.#isSuspended && this.#isOffered(job.general)) {
      this.#executions.begin(job);
      return;
    }
    // The task is released before it begins, although its record says that it began.
    this.#queue.end(job);
    // While its record was written, the disk stalled or the general was withdrawn, as when another org stops lending it.
    if (!isDraining) void this.#release(job);
  }

  #enqueue(task: InboxTask): void {
    if (this.#jobs.has(taskKey(task))) return;
    const job = this.#createJob(task, false);
    this.#jobs.set(taskKey(task), job);
    if (this.#intake.phase === 'draining') return;
    // The configuration has changed since, or the org that runs the general has not answered yet.
    if (!this.#isOffered(job.general) || this.#isSuspended) return void this.#release(job);
    this.#queue.add(job);
    if (this.#intake.phase === 'open') this.#executions.pump();
    this.#onChange();
  }

  #scheduleHeartbeat(ms: number): void {
    this.#cancelHeartbeat = this.#parts.runtime.after(ms, () => {
      for (const job of this.#isSuspended ? [] : [...this.#jobs.values()]) {
        job.heartbeat();
        this.#parked.poll(job);
      }
      // Nothing announces the reset of a rate limit.
      this.#executions.pump();
      this.#scheduleHeartbeat(RUNNING_INTERVAL_MS);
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
