import { hasCode, type MeshError } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import type { Note } from '#protocols/work/dispatch.ts';
import type { Result } from '#protocols/work/result.ts';
import type { Dispatcher } from '../../ports/mesh/dispatcher.ts';
import type { Session, Sessions } from '../workflow/session.ts';
import type { AwaitedChildren, WaitKind } from '../workflow/waits.ts';
import type { Inbox, InboxTask } from './inbox.ts';
import type { Job } from './job.ts';

export interface InboxJobParts {
  readonly inbox: Inbox;
  readonly sessions: Sessions;
  readonly dispatcher: Dispatcher;
  /** Returns the event that makes this task obsolete (W2). */
  readonly successor: () => EventId | undefined | Promise<EventId | undefined>;
  /** False if the task that goes before this one has failed here, or was handed back (W2). */
  readonly isInTurn: () => Promise<boolean>;
  /** The task starts at once: its acceptance also records the start. Default: false. */
  readonly beginsAtOnce?: boolean;
  readonly isBackground?: boolean;
  readonly isDeferred?: () => boolean;
}

/** Executes a task of the inbox. Each step is a synced record, and the owner gets a hint. */
export class InboxJob implements Job {
  readonly task: InboxTask;
  readonly isBackground: boolean;
  readonly isDeferred: () => boolean;
  readonly #inbox: Inbox;
  readonly #sessions: Sessions;
  readonly #dispatcher: Dispatcher;
  readonly #successor: InboxJobParts['successor'];
  readonly #isInTurn: InboxJobParts['isInTurn'];
  /** Keeps counting across crashes and nodes. A resumed session is the same execution. */
  readonly #attempt: number;
  /** The acceptance recorded the start. */
  readonly #beginsAtOnce: boolean;
  #session: Session | undefined;
  #owner: PeerId;
  #hasBegun = false;
  #hasFailed = false;
  #parkedFor: WaitKind | undefined;
  #awaited: AwaitedChildren | undefined;

  constructor(task: InboxTask, parts: InboxJobParts) {
    this.task = task;
    this.isBackground = parts.isBackground === true;
    // Cancelling or pausing takes effect when the task leaves the queue.
    this.isDeferred = () => parts.isDeferred?.() === true && this.orders().state === 'go';
    this.#successor = parts.successor;
    this.#isInTurn = parts.isInTurn;
    this.#owner = task.owner;
    this.#inbox = parts.inbox;
    this.#sessions = parts.sessions;
    this.#beginsAtOnce = parts.beginsAtOnce === true;
    this.#attempt = !this.#beginsAtOnce && parts.sessions.canContinue(task, task.begun) ? task.begun : task.begun + 1;
    this.#dispatcher = parts.dispatcher;
  }

  get general() {
    return this.task.general;
  }

  get subject() {
    return this.task.subject;
  }

  get number() {
    return this.task.number;
  }

  get priority() {
    return this.task.priority;
  }

  get isExempt() {
    return this.task.isExempt;
  }

  get event() {
    return this.task.event;
  }

  get repository() {
    return this.task.event.repository;
  }

  get actorPermission() {
    return this.task.actorPermission;
  }

  get team() {
    return this.task.team;
  }

  get promised() {
    const { eventId, slot, begun, model } = this.task;
    const task = { eventId, slot, attempt: this.#attempt, isRepeat: begun > 0, ...(model && { model }) };
    return (
      this.#session && { task: this.isBackground ? { ...task, isBackground: true } : task, session: this.#session }
    );
  }

  /** The node that repeats the offer owns the event now, and gets the notes. */
  ownedBy(owner: PeerId): void {
    this.#owner = owner;
  }

  /** Number of the current execution, or of the next one. */
  get attempt() {
    return this.#attempt;
  }

  get hasBegun() {
    return this.#hasBegun;
  }

  get hasFailed() {
    return this.#hasFailed;
  }

  orders() {
    return this.#inbox.ordersFor(this.task);
  }

  get parkedFor() {
    return this.#parkedFor;
  }

  get awaited() {
    return this.#awaited;
  }

  /**
   * Keeps the task in the inbox with its lease renewed: it continues on this node, and its owner must not offer it to
   * others.
   */
  parked(by: WaitKind, awaited?: AwaitedChildren): void {
    this.#parkedFor = by;
    this.#awaited = awaited;
    this.heartbeat();
  }

  async begin(): Promise<boolean> {
    this.#hasBegun = true;
    if (this.#beginsAtOnce) this.#session = await this.#sessions.open(this.task, this.#attempt);
    return this.#beginsAtOnce || this.#beginLate();
  }

  /** Checks first whether the task is still needed: much may have happened while it waited. */
  async #beginLate(): Promise<boolean> {
    const end = await this.#inbox.findEnd(this.task);
    if (end?.type === 'done') {
      await this.#inbox.failed(this.task, this.#attempt, DONE_ELSEWHERE);
      return false;
    }
    // Its owner offers it again after the earlier task. A task that has begun before has had its turn.
    if (this.task.lastOwn === undefined && !(await this.#isInTurn())) {
      this.#hasFailed = true;
      await this.released();
      return false;
    }
    const by = (await this.#successor()) ?? end?.by;
    if (by !== undefined) {
      await this.#inbox.superseded(this.task, by);
      this.#hint(true);
      return false;
    }
    this.#session = await this.#sessions.open(this.task, this.#attempt);
    if (this.#attempt === this.task.begun) await this.#session.resume();
    else await this.#inbox.started(this.task, this.#attempt);
    return true;
  }

  async done(result: Result): Promise<void> {
    try {
      // Nearly always one commit group. The next start cleans up what a crash leaves in between.
      await Promise.all([this.#inbox.done(this.task, this.#attempt, result), this.#session?.end()]);
    } catch (error) {
      if (!hasCode(error, 'record-too-large')) throw error;
      return this.failed(error);
    }
    this.#hint(true);
  }

  /** The session stays open, so that the next execution need not repeat completed model calls. */
  async failed(error: MeshError, retryAt?: number): Promise<void> {
    this.#hasFailed = true;
    // No execution follows, so the session ends too, even one that an earlier process left.
    if (hasCode(error, 'session-cancelled')) {
      await this.#inbox.cancelRun(this.task, error.message);
      await (this.#session ?? (await this.#sessions.open(this.task, this.#attempt))).end();
    }
    await this.#inbox.failed(this.task, this.#attempt, error, retryAt);
    this.#hint(false);
  }

  /**
   * Returns the task to its owner for another node (W8). If the record cannot be written, the task stays in the inbox
   * for the next start.
   */
  async released(): Promise<void> {
    await this.#inbox.handBack(this.task).catch(() => undefined);
  }

  /**
   * Hands a running task over to another node (W8). It is recorded as failed, so that the next node checks whether its
   * effect exists. The session stays. If the record cannot be written, the task stays in the inbox for the next start.
   */
  async aborted(): Promise<void> {
    await this.#inbox.failed(this.task, this.#attempt, SHUTDOWN_FAILURE).catch(() => undefined);
    this.#hint(false);
  }

  /** Renews the lease, even while the task is queued: its owner cannot tell a long queue from a dead node. */
  heartbeat(): void {
    const isParked = this.#parkedFor !== undefined;
    this.#note({ type: 'running', ...this.#id, attempt: this.#attempt, ...(isParked && { isParked }) });
  }

  #hint(ok: boolean): void {
    this.#note({ type: 'result', ...this.#id, ok });
  }

  get #id() {
    return { eventId: this.task.eventId, slot: this.task.slot };
  }

  #note(note: Note): void {
    this.#dispatcher.note(this.#owner, note);
  }
}

const SHUTDOWN_FAILURE = { code: 'left', message: 'the node shut down before the task finished' };

/** Removes the task from the inbox. Nothing began, so it does not count as an attempt. */
const DONE_ELSEWHERE = { code: 'superseded', message: 'another node completed the task' };
