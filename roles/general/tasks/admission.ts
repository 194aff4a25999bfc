import { buildSlotId, generalOfSlot } from '#protocols/ids.ts';
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import type { Offer, OfferReply } from '#protocols/work/dispatch.ts';
import { isFromOtherOrg } from '../../policy/orgs/questions.ts';

/** State of a general when an offer arrives. */
export interface AdmissionState {
  readonly cluster: string;
  readonly generals: readonly OfferedGeneral[];
  /** Tasks of the offered general that run, wait or are being accepted. */
  readonly held: number;
  /** Those of them that count against the capacity for this offer. Default: all. */
  readonly competing?: number;
  /**
   * starting: the inbox is not loaded yet · crowded: the node is low on resources (I4) · draining: the node is shutting
   * down. None of these accepts new work.
   */
  readonly phase: 'starting' | 'open' | 'crowded' | 'draining';
  /** Set while the general's circuit is open or half-open; `ms` until the probe task. */
  readonly circuit?: { readonly ms: number; readonly away?: string };
  /** The task will not call the general's service, so neither the circuit nor the capacity holds it back. */
  readonly isExempt?: boolean;
  /** Wall clock, milliseconds: deadlines are compared with it. */
  readonly now: number;
  /** Median duration of the general's tasks; absent before the first. */
  readonly latencyMs?: number;
}

const STARTING_RETRY_MS = 1_000;
/** While a probe task runs. */
const PROBE_RETRY_MS = 5_000;
/** Resources have to be freed first. */
const CROWDED_RETRY_MS = 30_000;
export const DRAINING_RETRY_MS = 10_000;
/** Capacity frees up about once per median duration. Owners should not retry much more often, nor wait much longer. */
const FULL_RETRY_MS = { minMs: 500, defaultMs: 5_000, maxMs: 60_000 } as const;

/** Accepts an offer or gives the reason to decline (W3). A refusal is final only if no later offer could change it. */
export function admit(
  offer: Pick<Offer, 'general' | 'slot' | 'deadline' | 'event'>,
  state: AdmissionState,
): OfferReply {
  const general = state.generals.find(({ name }) => name === offer.general);
  if (general === undefined) {
    const offered = state.generals.map(({ name }) => name).join(', ');
    const reason = `this node does not run ${offer.general} (it runs: ${offered || 'none'})`;
    // After a start, a node offers generals of another org again once that org has answered.
    return { type: 'refuse', reason, final: !isBorrowedName(offer.general) };
  }
  // Another node may run a general of this name with a model (T14).
  if (!getGeneralAnswerer(general).isLendable && isFromOtherOrg(offer.event))
    return refuse(`${offer.general} uses a service, which is never lent`);
  if (generalOfSlot(offer.slot) !== offer.general)
    return refuse(`the task ${offer.slot} does not belong to ${offer.general}`);
  if (offer.slot !== offer.general && offer.slot !== buildSlotId(offer.general, state.cluster)) {
    return refuse(`the task ${offer.slot} does not belong to cluster ${state.cluster}`);
  }
  // This node's clock may be wrong, so only the owner ends a task at its deadline.
  if (offer.deadline <= state.now)
    return { type: 'refuse', reason: 'the task arrived after its deadline for acceptance', final: false };
  if (state.phase === 'starting') return { type: 'busy', retryAfterMs: STARTING_RETRY_MS };
  if (state.phase === 'crowded') return { type: 'busy', retryAfterMs: CROWDED_RETRY_MS };
  if (state.phase === 'draining') return { type: 'busy', retryAfterMs: DRAINING_RETRY_MS };
  if (state.isExempt) return { type: 'accept' };
  const { circuit } = state;
  if (circuit !== undefined && (circuit.ms > 0 || state.held > 0)) {
    const retryAfterMs = Math.ceil(Math.max(circuit.ms, state.held > 0 ? PROBE_RETRY_MS : 0));
    return { type: 'busy', retryAfterMs, away: circuit.away };
  }
  if ((state.competing ?? state.held) >= general.capacity)
    return { type: 'busy', retryAfterMs: estimateRetryMs(general, state.latencyMs) };
  return { type: 'accept' };
}

function estimateRetryMs({ concurrency }: OfferedGeneral, latencyMs: number | undefined): number {
  const { minMs, defaultMs, maxMs } = FULL_RETRY_MS;
  return Math.round(Math.min(Math.max((latencyMs ?? defaultMs) / concurrency, minMs), maxMs));
}

function refuse(reason: string): OfferReply {
  return { type: 'refuse', reason, final: true };
}
