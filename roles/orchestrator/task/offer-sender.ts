import { KeyedLimiter } from '#lib/keyed-limiter.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { timestamp } from '#protocols/time.ts';
import type { Offer, OfferReply, Priority } from '#protocols/work/dispatch.ts';
import type { OfferNote } from '#protocols/work/offer-note.ts';
import type { ReviewTeam } from '#protocols/work/review-team.ts';
import { BACKOFF_CAP_MS } from '../../policy/backoff.ts';
import { computeOfferDeadline } from '../../policy/offer-deadline.ts';
import type { Dispatcher } from '../../ports/mesh/dispatcher.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { FullMarks } from './full-marks.ts';
import { OffersLog } from './offers-log.ts';
import { assigneeOf, countPriorAttempts, hasFailed, type OfferOutcome, type TaskState } from './state.ts';

/** The content of a task's offers. Everything but the model and the team is the same for all tasks of an event. */
export interface Assignment {
  readonly eventId: EventId;
  readonly subject: string;
  readonly number: number;
  /** Wall-clock deadline for retries. */
  readonly deadline: number;
  /** Only nodes that answer questions may get it. */
  readonly isQuestion?: true;
  /** Only nodes that have this model may get it. */
  readonly model?: string;
  readonly team?: ReviewTeam;
  readonly definitions?: SetStamp;
}

/** A task to be offered. */
export interface OfferedTask {
  readonly assignment: Assignment;
  readonly slot: SlotId;
  readonly priority: Priority;
  /** The earlier task of the subject that the node must finish first. */
  readonly after: EventId | undefined;
  /** Returns the current state; undefined if this node no longer owns the task. */
  readonly state: () => TaskState | undefined;
  readonly onReply: (answer: OfferOutcome) => void;
}

export interface OfferSenderParts {
  readonly fullMarks: FullMarks;
  readonly dispatcher: Dispatcher;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** Returns the body of an owned event; undefined if this node no longer owns it. */
  readonly loadEvent: (eventId: EventId) => Promise<MeshEvent | undefined>;
  /** Returns the recorded permission of an event's actor; undefined if it was not looked up. */
  readonly getActorPermission: (eventId: EventId) => Permission | undefined;
}

/** Offers in flight to one peer. More wait here. A larger value lets a slow peer hold more of them. */
const MAX_OFFERS_PER_PEER = 64;

/** Sends offers and reports the replies. */
export class OfferSender {
  readonly #parts: OfferSenderParts;
  readonly #limiter = new KeyedLimiter(MAX_OFFERS_PER_PEER);
  readonly #log = new OffersLog();

  constructor(parts: OfferSenderParts) {
    this.#parts = parts;
  }

  send(peer: PeerId, task: OfferedTask): void {
    this.#limiter.run(peer, () => this.#send(peer, task));
  }

  offersOf(eventId: EventId): OfferNote[] {
    return this.#log.list(eventId);
  }

  async #send(peer: PeerId, task: OfferedTask): Promise<void> {
    try {
      await this.#offer(peer, task);
    } catch (error) {
      const { eventId } = task.assignment;
      this.#parts.runtime.log.error(
        { eventId, problem: asMeshError(error).message, retryMs: BACKOFF_CAP_MS },
        'cannot send a task to a node; will retry',
      );
      if (stateIfAssigned(peer, task) !== undefined) task.onReply({ type: 'unreachable' });
    }
  }

  /** The task may change while its offer is queued. Then the offer is not sent, or its reply not reported. */
  async #offer(peer: PeerId, task: OfferedTask): Promise<void> {
    const { fullMarks } = this.#parts;
    const event = await this.#loadEvent(peer, task);
    const state = stateIfAssigned(peer, task);
    if (state === undefined) return;
    // Without an answer the task would count as offered forever.
    if (event === undefined) return task.onReply({ type: 'unreachable' });
    const answer = await this.#dispatch(peer, this.#buildOffer(peer, task, state, event));
    if (answer.type === 'busy') fullMarks.mark(peer, state.general, answer.retryAfterMs);
    if (answer.type === 'unreachable') fullMarks.mark(peer, state.general, 0);
    const current = task.state();
    // An acceptance that arrives after the record of its failure is out of date.
    if (current !== undefined && !(answer.type === 'accept' && hasFailed(state, current, peer))) task.onReply(answer);
  }

  async #loadEvent(peer: PeerId, task: OfferedTask): Promise<MeshEvent | undefined> {
    return stateIfAssigned(peer, task) && (await this.#parts.loadEvent(task.assignment.eventId));
  }

  #buildOffer(
    peer: PeerId,
    { assignment, slot, priority, after }: OfferedTask,
    state: TaskState,
    event: MeshEvent,
  ): Offer {
    const deadline = computeOfferDeadline(assignment.deadline, timestamp(this.#parts.runtime));
    const attempts = countPriorAttempts(state, peer);
    const task = { ...assignment, deadline, slot, general: state.general, priority, attempts, after };
    return { type: 'offer', ...task, actorPermission: this.#parts.getActorPermission(event.id), event };
  }

  async #dispatch(peer: PeerId, offer: Offer): Promise<OfferOutcome> {
    try {
      const answer = await this.#parts.dispatcher.offer(peer, offer);
      this.#recordReply(peer, offer, answer.type, describeReply(answer));
      return answer;
    } catch (error) {
      const { code } = asMeshError(error);
      this.#recordReply(peer, offer, code, code);
      return { type: 'unreachable' };
    }
  }

  #recordReply(to: PeerId, { eventId, slot }: Offer, answer: string, description: string): void {
    const { runtime, meter } = this.#parts;
    this.#log.add(eventId, { slot, to, at: timestamp(runtime), answer: description });
    meter.count('mindmesh_dispatch_answers_total', { answer });
    runtime.log.debug({ eventId, slot, to, answer: description }, 'offer answered');
  }
}

function stateIfAssigned(peer: PeerId, { state }: OfferedTask): TaskState | undefined {
  const current = state();
  return current !== undefined && assigneeOf(current) === peer ? current : undefined;
}

function describeReply(answer: OfferReply): string {
  switch (answer.type) {
    case 'accept':
      return 'accept';
    case 'busy':
      return `busy: ${answer.away === undefined ? '' : `${answer.away} is unavailable, `}retry in ${answer.retryAfterMs} ms`;
    case 'refuse':
      return `${answer.final ? 'refused' : 'refused temporarily'}: ${answer.reason}`;
  }
}
