/** Longer than a reply takes, including clock differences. */
const LATE_MARGIN_MS = 120_000;

/**
 * Returns until when an offer may be accepted, in wall-clock milliseconds. A task is offered after its deadline if no
 * node could be asked before (W4), and the node then needs time to reply.
 */
export function computeOfferDeadline(taskDeadline: number, now: number): number {
  return Math.max(taskDeadline, now + LATE_MARGIN_MS);
}
