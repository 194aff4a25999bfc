import type { Offer, OfferReply } from '../../../protocols/dispatch.ts';
import { generalOfSlot, slotOf } from '../../../protocols/ids.ts';
import { isBorrowedName } from '../../../protocols/lent-work.ts';
import type { OfferedGeneral } from '../../../protocols/presence.ts';

/** State of a general when an offer arrives. */
export interface AdmissionState {
  readonly cluster: string;
  readonly generals: readonly OfferedGeneral[];
  /** Tasks of the offered general that run, wait or are being accepted. */
  readonly held: number;
  /**
   * starting: the inbox is not read yet · crowded: the node has too little room (I4) · draining: the node leaves. None
   * of these accepts new work.
   */
  readonly phase: 'starting' | 'open' | 'crowded' | 'draining';
  /** Set while the general accepts no work, or a single trial task; `ms` until the trial. */
  readonly rest?: { readonly ms: number; readonly away?: string | undefined } | undefined;
  /** Wall clock, milliseconds: deadlines are compared with it. */
  readonly now: number;
  /** Median duration of the general's tasks; absent before the first. */
  readonly latencyMs?: number;
}

const STARTING_RETRY_MS = 1_000;
/** While a trial task runs. */
const TRIAL_RETRY_MS = 5_000;
/** Room has to be made first. */
const CROWDED_RETRY_MS = 30_000;
export const DRAINING_RETRY_MS = 10_000;
/**
 * A place becomes free about once in a median duration. Owners should not ask much more often, nor wait much longer.
 */
const FULL_RETRY_MS = { least: 500, usual: 5_000, most: 60_000 } as const;

/** Accepts an offer or gives the reason to decline (W3). A refusal is final only if no later offer could change it. */
export function admit(offer: Pick<Offer, 'general' | 'slot' | 'deadline'>, state: AdmissionState): OfferReply {
  const general = state.generals.find(({ name }) => name === offer.general);
  if (general === undefined) {
    const offered = state.generals.map(({ name }) => name).join(', ');
    const reason = `this node does not offer ${offer.general}, but ${offered === '' ? 'nothing' : offered}`;
    // After a start, a node offers generals of another org again once that org has answered.
    return { type: 'refuse', reason, final: !isBorrowedName(offer.general) };
  }
  if (generalOfSlot(offer.slot) !== offer.general) return refuse(`slot ${offer.slot} is not of ${offer.general}`);
  if (offer.slot !== offer.general && offer.slot !== slotOf(offer.general, state.cluster)) {
    return refuse(`slot ${offer.slot} is not of cluster ${state.cluster}`);
  }
  if (offer.deadline <= state.now) return refuse('its deadline has passed');
  if (state.phase === 'starting') return { type: 'busy', retryAfterMs: STARTING_RETRY_MS };
  if (state.phase === 'crowded') return { type: 'busy', retryAfterMs: CROWDED_RETRY_MS };
  if (state.phase === 'draining') return { type: 'busy', retryAfterMs: DRAINING_RETRY_MS };
  const { rest } = state;
  if (rest !== undefined && (rest.ms > 0 || state.held > 0)) {
    const retryAfterMs = Math.ceil(Math.max(rest.ms, state.held > 0 ? TRIAL_RETRY_MS : 0));
    return { type: 'busy', retryAfterMs, ...(rest.away !== undefined && { away: rest.away }) };
  }
  if (state.held >= general.capacity) return { type: 'busy', retryAfterMs: untilRoom(general, state.latencyMs) };
  return { type: 'accept' };
}

function untilRoom({ concurrency }: OfferedGeneral, latencyMs: number | undefined): number {
  const { least, usual, most } = FULL_RETRY_MS;
  return Math.round(Math.min(Math.max((latencyMs ?? usual) / concurrency, least), most));
}

function refuse(reason: string): OfferReply {
  return { type: 'refuse', reason, final: true };
}
