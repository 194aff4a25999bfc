import { sleep } from '#lib/sleep.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Leadership } from '#roles/ports/runs/leadership.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { SYSTEM_TIMERS } from '../network/timers.ts';
import type { KubeClient } from './client.ts';
import { hasKubeStatus, ignoreKubeStatus } from './cluster-errors.ts';
import { buildLeaseClaim, type LeaseObject, LeaseSchema } from './lease-claim.ts';

export interface KubeLeaseOptions {
  /** Identity of the holder: the peer id of this node. */
  readonly self: string;
  /**
   * How long a lease is valid after a renewal, in milliseconds. Default 15 000. With a longer one, a failed leader is
   * replaced later.
   */
  readonly leaseMs?: number;
}

export interface KubeLeaseParts {
  readonly client: KubeClient;
  readonly runtime: Pick<Runtime, 'monotonic' | 'wall' | 'log'>;
}

const LEASE_NAME = 'mindmesh-runs';

/**
 * Elects the leader with a Kubernetes Lease: its holder leads. No clocks are compared. Another node may take the lease
 * after it has seen it unchanged for the whole duration. The holder counts from before its request, so it has stopped
 * leading by then.
 */
export class KubeLease implements Leadership {
  readonly #self: string;
  readonly #leaseMs: number;
  readonly #parts: KubeLeaseParts;
  readonly #listeners: (() => void)[] = [];
  readonly #stopped = new AbortController();
  /** Monotonic milliseconds just before the request of the last renewal. */
  #renewedAt = Number.NEGATIVE_INFINITY;
  #lastSeen: { readonly version: string; readonly at: number } | undefined;
  #renewal: Promise<void> | undefined;

  constructor({ self, leaseMs = 15_000 }: KubeLeaseOptions, parts: KubeLeaseParts) {
    this.#self = self;
    this.#leaseMs = leaseMs;
    this.#parts = parts;
  }

  /**
   * Becomes false a third of the duration before the lease ends, because work started at the last moment needs time
   * too.
   */
  isLeader(): boolean {
    return this.#parts.runtime.monotonic() - this.#renewedAt < (this.#leaseMs * 2) / 3;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  start(): void {
    this.#renewal = this.#runRenewalLoop(this.#stopped.signal);
  }

  /** Releases the lease, so that no other node has to wait until it expires. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#renewal;
    if (this.isLeader()) await this.#release().catch((error: unknown) => this.#warn(error));
  }

  async #release(): Promise<void> {
    this.#renewedAt = Number.NEGATIVE_INFINITY;
    const lease = await this.#read();
    if (lease?.spec.holderIdentity === this.#self) await this.#write({ holderIdentity: '' }, lease);
  }

  async #runRenewalLoop(stopped: AbortSignal): Promise<void> {
    while (!stopped.aborted) {
      const wasLeader = this.isLeader();
      await this.#claim().catch((error: unknown) => this.#warn(error));
      if (this.isLeader() !== wasLeader) for (const listener of this.#listeners) listener();
      // Frequent enough that two renewals may fail.
      await sleep(SYSTEM_TIMERS, this.#leaseMs / 5, stopped);
    }
  }

  async #claim(): Promise<void> {
    const { monotonic, wall } = this.#parts.runtime;
    const requestedAt = monotonic();
    const lease = await this.#read();
    const claim = buildLeaseClaim(lease, {
      self: this.#self,
      leaseMs: this.#leaseMs,
      unchangedMs: this.#unchangedMs(lease),
      now: wall(),
    });
    if (claim && (await this.#write(claim, lease))) this.#renewedAt = requestedAt;
  }

  #unchangedMs(lease: LeaseObject | undefined): number {
    const { monotonic } = this.#parts.runtime;
    const version = lease?.metadata.resourceVersion ?? '';
    if (this.#lastSeen?.version !== version) this.#lastSeen = { version, at: monotonic() };
    return monotonic() - this.#lastSeen.at;
  }

  async #read(): Promise<LeaseObject | undefined> {
    const lease = this.#parts.client.read({ resource: 'leases', name: LEASE_NAME }).then(LeaseSchema.parse);
    return ignoreKubeStatus(404, lease);
  }

  /** Returns false if another node was faster. */
  async #write(spec: object, lease: LeaseObject | undefined): Promise<boolean> {
    const { client } = this.#parts;
    const { resourceVersion } = lease?.metadata ?? {};
    const object = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: LEASE_NAME, resourceVersion },
      spec,
    };
    try {
      if (lease === undefined) await client.create({ resource: 'leases' }, object);
      else await client.replace({ resource: 'leases', name: LEASE_NAME }, object);
      return true;
    } catch (error) {
      if (hasKubeStatus(error, 409)) return false;
      throw error;
    }
  }

  #warn(error: unknown): void {
    this.#parts.runtime.log.warn(
      { problem: errorMessage(error) },
      'cannot renew the leader lease; another orchestrator may take over the runs',
    );
  }
}
