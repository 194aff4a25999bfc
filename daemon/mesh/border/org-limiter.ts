import type { BorderReply, BorderRequest } from '../../../protocols/orgs/border.ts';
import type { Border } from '../../../roles/ports/orgs/border.ts';
import type { CredentialHolder } from '../../../roles/ports/orgs/credentials.ts';
import type { Meter, Runtime } from '../../../roles/ports/runtime.ts';
import { LIMITS } from './limits.ts';
import { TimeBudget } from './time-budget.ts';

export type BorderRequestHandler = Parameters<Border['serve']>[0];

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
      this.#runtime.log.error({ org: from.org, type: request.type, error }, 'request of another org failed');
      return INTERNAL_ERROR_REPLY;
    } finally {
      this.#activeRequests--;
    }
  }
}
