import { DAY_MS } from '#protocols/time.ts';
import type { Rejections } from '../ports/orgs/border.ts';
import type { OrgPolicy } from '../ports/orgs/org-policy.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface RejectedOffersParts {
  readonly policy: Pick<OrgPolicy, 'onChange'>;
  readonly runtime: Pick<Runtime, 'monotonic'>;
}

/**
 * Counts the offers that this node has rejected, of which nothing is stored (T4). The count ends a day after the last
 * one, or when the policy changes.
 */
export class RejectedOffers {
  readonly #runtime: RejectedOffersParts['runtime'];
  readonly #byOrg = new Map<string, { readonly rejections: Rejections; readonly at: number }>();

  constructor({ policy, runtime }: RejectedOffersParts) {
    this.#runtime = runtime;
    policy.onChange(() => this.#byOrg.clear());
  }

  add(org: string, reason: string): void {
    const rejections = { org, count: (this.of(org)?.count ?? 0) + 1, reason };
    this.#byOrg.set(org, { rejections, at: this.#runtime.monotonic() });
  }

  of(org: string): Rejections | undefined {
    const known = this.#byOrg.get(org);
    return known && this.#runtime.monotonic() - known.at < DAY_MS ? known.rejections : undefined;
  }
}
