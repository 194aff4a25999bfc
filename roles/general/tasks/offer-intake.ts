import { hasCode } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { Offer, OfferReply } from '#protocols/work/dispatch.ts';
import type { AppliedGenerals } from '../offers/applied-generals.ts';
import { type AdmissionState, admit } from './admission.ts';
import type { Attempts, Inbox, InboxTask } from './inbox.ts';

/** Execution capacity that is held for a task while its record is written. */
export interface CapacityReservation {
  /** Number of the execution that begins with the record. */
  readonly attempt: number;
  /** Frees the capacity after a failed write. */
  giveUp(): void;
}

export interface OfferIntakeParts<R extends CapacityReservation> {
  readonly inbox: Inbox;
  readonly applied?: Pick<AppliedGenerals, 'decline' | 'chooseSet'>;
  /** Returns the current state of the offered general. */
  readonly state: (offer: Offer) => AdmissionState;
  /** False if the task that goes before this one has failed here, or was handed back (W2). */
  readonly isInTurn: (offer: Offer) => Promise<boolean>;
  /** Whether the task will not call its general's service. Never rejects. */
  readonly isExempt: (offer: Offer) => Promise<boolean>;
  /** Continues a task of the inbox, unless it runs already. */
  readonly takeUp: (task: InboxTask) => Promise<void>;
  /** Reserves capacity if nothing blocks the task; undefined if it has to wait. */
  readonly reserve: (task: InboxTask) => R | undefined;
  /** Called once the record is synced, with the reservation. */
  readonly accepted: (task: InboxTask, reserved: R | undefined) => void;
}

const OUT_OF_TURN: OfferReply = { type: 'refuse', reason: 'an earlier task of the subject goes first', final: false };

/** Decides each offer once. A duplicate that arrives meanwhile gets the same reply. */
export class OfferIntake<R extends CapacityReservation> {
  readonly #parts: OfferIntakeParts<R>;
  readonly #deciding = new Map<string, Promise<OfferReply>>();
  readonly #accepting = new Map<string, number>();

  constructor(parts: OfferIntakeParts<R>) {
    this.#parts = parts;
  }

  /** `key` names event and slot. */
  async decide(key: string, from: PeerId, offer: Offer): Promise<OfferReply> {
    const reply = this.#deciding.get(key) ?? this.#decide(from, offer);
    this.#deciding.set(key, reply);
    return reply.finally(() => this.#deciding.delete(key));
  }

  /** Number of accepted offers whose record is being written, except those with a reservation. */
  accepting(general: string): number {
    return this.#accepting.get(general) ?? 0;
  }

  async #decide(from: PeerId, offer: Offer): Promise<OfferReply> {
    const { inbox } = this.#parts;
    const existing = await inbox.find(offer);
    if (existing !== undefined) await this.#parts.takeUp(existing);
    // This offer repeats an earlier one and gets the same answer.
    if (existing !== undefined || (await inbox.hasEnded(offer))) return { type: 'accept' };
    const isExempt = await this.#parts.isExempt(offer);
    if (offer.after !== undefined && !(await this.#parts.isInTurn(offer))) return OUT_OF_TURN;
    const { begun, spent } = await inbox.loadAttempts(offer);
    const attempts = { begun: Math.max(begun, offer.attempts), spent };
    // No await between reading the state and reserving capacity.
    const reply = this.#parts.applied?.decline(offer) ?? admit(offer, { ...this.#parts.state(offer), isExempt });
    return reply.type === 'accept' ? this.#accept(from, offer, attempts, isExempt) : reply;
  }

  async #accept(from: PeerId, offer: Offer, attempts: Attempts, isExempt: boolean): Promise<OfferReply> {
    const { eventId, slot, general, subject, number, priority, model, team, actorPermission, event } = offer;
    const offered = { eventId, slot, general, subject, number, priority, model, team, actorPermission, event };
    const definitions = this.#parts.applied?.chooseSet(offer)?.stamp;
    const task = { ...offered, after: offer.after, definitions, owner: from, isExempt, ...attempts };
    const reserved = this.#parts.reserve(task);
    if (reserved === undefined) this.#count(general, 1);
    try {
      await this.#parts.inbox.accept(task, reserved?.attempt);
    } catch (error) {
      reserved?.giveUp();
      if (!hasCode(error, 'record-too-large')) throw error;
      return { type: 'refuse', reason: error.message, final: true };
    } finally {
      if (reserved === undefined) this.#count(general, -1);
    }
    this.#parts.accepted(task, reserved);
    return { type: 'accept' };
  }

  #count(general: string, by: number): void {
    this.#accepting.set(general, this.accepting(general) + by);
  }
}
