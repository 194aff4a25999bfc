import type { BorderReply, BorderRequest } from '#protocols/orgs/border.ts';
import type { Border } from '#roles/ports/orgs/border.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import { LIMITS } from './limits.ts';

export type BorderRequestHandler = Parameters<Border['serve']>[0];

/** Fraction of the process's time that an org may use in the long run. */
const TIME_SHARE = 0.1;
/** Burst allowance that an idle org accumulates, in milliseconds of waiting. */
const BURST_MS = 2_000;
/** A pause of the whole process while a frame is read is not the fault of its sender. */
const MAX_COST_MS = 500;

/**
 * Limits the processing time of one org's frames, whatever makes them expensive: their size, their number or their
 * form. Further frames stay unread, which applies backpressure to the sender without delaying other orgs.
 */
export class TimeBudget {
  #freeAt = Number.NEGATIVE_INFINITY;

  /** Returns how long the next frame must wait. */
  waitMs(now: number): number {
    return Math.max(0, this.#freeAt - now);
  }

  spend(now: number, costMs: number): void {
    this.#freeAt = Math.max(this.#freeAt, now - BURST_MS) + Math.min(costMs, MAX_COST_MS) / TIME_SHARE;
  }
}

const AT_CAPACITY_REPLY: BorderReply = { type: 'busy', retryAfterMs: 1_000 };
const INTERNAL_ERROR_REPLY: BorderReply = { type: 'busy', retryAfterMs: 30_000 };

/** Limits what one org may use of this node, across all of its connections. */
export class OrgLimiter {
  readonly pace = new TimeBudget();
  readonly #handler: BorderRequestHandler;
  readonly #runtime: Runtime;
  readonly #meter: Meter;
  #activeRequests = 0;

  constructor(answer: BorderRequestHandler, { runtime, meter }: { readonly runtime: Runtime; readonly meter: Meter }) {
    this.#handler = answer;
    this.#runtime = runtime;
    this.#meter = meter;
  }

  /** Never rejects. Internal errors are not disclosed: the other org learns only that it may retry. */
  async answer(from: CredentialHolder, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    const count = (outcome: string) =>
      this.#meter.count('mindmesh_border_requests_total', { org: from.org, direction: 'in', outcome });
    if (this.#activeRequests >= LIMITS.requestsOfOrg) {
      count('limited');
      return AT_CAPACITY_REPLY;
    }
    this.#activeRequests++;
    try {
      const reply = await this.#handler(from, request, signal);
      count(reply.type);
      return reply;
    } catch (error) {
      count('error');
      this.#runtime.log.error(
        { org: from.org, type: request.type, error },
        'request of another org failed; responding with an internal error',
      );
      return INTERNAL_ERROR_REPLY;
    } finally {
      this.#activeRequests--;
    }
  }
}
