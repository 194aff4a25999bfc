import type { PeerId } from '#protocols/ids.ts';
import { type QueueRuntime, WorkQueue } from '../../background/work-queue.ts';
import type { Member } from '../../ports/mesh/roster.ts';
import type { OrgPolicy } from '../../ports/orgs/org-policy.ts';
import { cancelPartnerTasks, cancelRevokedTasks, type RevokedTasksParts } from './revoked-tasks.ts';

export interface RevocationWatchOptions {
  readonly self: PeerId;
  readonly routes: readonly {
    readonly name: string;
    readonly orgs?: readonly string[];
    readonly alsoAsk?: readonly string[];
  }[];
}

export interface RevocationWatchParts extends RevokedTasksParts {
  readonly policy: Pick<OrgPolicy, 'orgs' | 'accept' | 'onChange'>;
  readonly runtime: QueueRuntime;
  readonly members: () => readonly Member[];
  /** Returns the digest of the policy, as a presence has it. */
  readonly digest: () => string | undefined;
  readonly isReady: () => boolean;
  /** Called when no revoked task is left. */
  readonly cancelled?: () => void;
}

/** After a start, the node has to discover the other orchestrators first. */
const START_DELAY_MS = 15_000;
const RETRY_MS = 2_000;

/**
 * Ends the tasks that a change of the policy has revoked, also one that was made while the node was down. It waits until
 * all orchestrators have the same policy: one without the file must not cancel the work of the others.
 */
export class RevocationWatch {
  readonly #options: RevocationWatchOptions;
  readonly #parts: RevocationWatchParts;
  readonly #formerOrgs: Set<string>;
  #hasSeenChange = false;
  readonly #queue: WorkQueue;

  constructor(options: RevocationWatchOptions, parts: RevocationWatchParts) {
    this.#options = options;
    this.#parts = parts;
    this.#queue = new WorkQueue('cannot cancel the tasks of a removed partner', parts.runtime);
    this.#formerOrgs = new Set(options.routes.flatMap(({ orgs = [], alsoAsk = [] }) => [...orgs, ...alsoAsk]));
    this.#formerOrgs.delete('self');
  }

  start(): void {
    this.#schedule(START_DELAY_MS);
    this.#parts.policy.onChange(() => {
      this.#hasSeenChange = true;
      this.#schedule(0);
    });
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  /** Ends the tasks of a partner that has ended the partnership. It does so only when all its orchestrators agree. */
  partnerLeft(org: string): void {
    const cancel = () => cancelPartnerTasks(org, { foreignRules: this.#listForeignRules() }, this.#parts);
    this.#queue.schedule(`left ${org}`, cancel, { delayMs: 0, facts: { org } });
  }

  #listForeignRules(): string[] {
    return this.#options.routes.filter(({ orgs }) => orgs?.includes('self') === false).map(({ name }) => name);
  }

  #schedule(delayMs: number): void {
    for (const { name } of this.#parts.policy.orgs()) this.#formerOrgs.add(name);
    this.#queue.schedule('sweep', () => this.#sweep(), { delayMs, facts: {} });
  }

  async #sweep(): Promise<void> {
    const { self } = this.#options;
    if (!this.#parts.isReady() || !this.#isAgreed()) return this.#schedule(RETRY_MS);
    const options = {
      formerOrgs: [...this.#formerOrgs],
      foreignRules: this.#listForeignRules(),
      // A node that has just joined knows nothing about who was a partner.
      writtenBy: this.#hasSeenChange ? undefined : self,
    };
    await cancelRevokedTasks(options, this.#parts);
    this.#parts.cancelled?.();
  }

  /** A node that is starting reports no digest. While one is present, only a change that this node saw counts. */
  #isAgreed(): boolean {
    const own = this.#parts.digest();
    return this.#parts.members().every(({ peer, live, presence: { card, health } }) => {
      if (!live || peer === this.#options.self || !card.roles.includes('orchestrator')) return true;
      const theirs = health?.settings?.['orgs.yaml'];
      return theirs === undefined ? this.#hasSeenChange : theirs === own;
    });
  }
}
