import { asMeshError, errorMessage } from '#protocols/errors.ts';
import { computeDigest, type PeerId } from '#protocols/ids.ts';
import { rendezvousOwner } from '../../policy/rendezvous.ts';
import type { Deliveries } from '../../ports/forge/deliveries.ts';
import type { Member, Roster } from '../../ports/mesh/roster.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { HookSweep, type HookSweepParts } from './hook-sweep.ts';

export interface SweeperOptions {
  readonly self: PeerId;
  readonly org: string;
  /** Time between two passes, milliseconds. */
  readonly everyMs: number;
  /** How far back the first pass goes, milliseconds. */
  readonly horizonMs: number;
}

export interface SweeperParts {
  readonly hooks: readonly Deliveries[];
  readonly notBefore?: HookSweepParts['notBefore'];
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Runtime;
  readonly meter: Meter;
  /** True if this node has caught up with every record it knows of. Before that, nothing counts as missing. */
  isReady(): boolean;
}

/** State of the sweep of one webhook. */
export interface SweepReport {
  readonly hook: string;
  /** True if this node does the sweep. */
  readonly ours: boolean;
  readonly missing: number;
  /** Why the last pass failed; absent if it did not. */
  readonly problem?: string;
  readonly fix?: string;
}

interface HookWatch {
  readonly hook: string;
  readonly sweep: HookSweep;
  ours: boolean;
  /** Monotonic milliseconds of the next pass. */
  dueAt: number;
  busy?: Promise<void>;
  problem?: { readonly text: string; readonly fix: string };
}

/** Delay before the first pass, so that this node first catches up on what others received while it was down. */
const STARTUP_DELAY_MS = 5_000;
/**
 * How often to check whether a pass is due or the webhook has become this node's. Membership changes within seconds.
 */
const TICK_MS = 5_000;
/** Retry delay after a failed request to GitHub. */
const RETRY_MS = 60_000;

/**
 * GitHub never repeats a delivery on its own. So for each webhook one aggregator of the org lists the deliveries, at
 * its start and then regularly, and requests missing ones again (I3).
 */
export class Sweeper {
  readonly #options: SweeperOptions;
  readonly #parts: SweeperParts;
  readonly #watches: readonly HookWatch[];
  readonly #shutdown = new AbortController();
  #cancel: () => void = () => undefined;

  constructor(options: SweeperOptions, parts: SweeperParts) {
    this.#options = options;
    this.#parts = parts;
    this.#watches = parts.hooks.map((deliveries) => ({
      hook: deliveries.hook,
      sweep: new HookSweep({ horizonMs: options.horizonMs }, { ...parts, deliveries }),
      ours: false,
      dueAt: 0,
    }));
  }

  start(): void {
    this.#cancel = this.#parts.runtime.after(STARTUP_DELAY_MS, () => this.#tick());
  }

  async stop(): Promise<void> {
    this.#shutdown.abort();
    this.#cancel();
    await Promise.all(this.#watches.map(({ busy }) => busy));
  }

  report(): SweepReport[] {
    return this.#watches.map(({ hook, ours, sweep, problem }) => ({
      hook,
      ours,
      missing: sweep.missing,
      ...(problem && { problem: problem.text, fix: problem.fix }),
    }));
  }

  #tick(): void {
    if (this.#shutdown.signal.aborted) return;
    const { runtime, roster } = this.#parts;
    this.#cancel = runtime.after(Math.min(TICK_MS, this.#options.everyMs), () => this.#tick());
    const members = roster.members();
    for (const watch of this.#watches) this.#update(watch, members);
  }

  #update(watch: HookWatch, members: readonly Member[]): void {
    const { self, org } = this.#options;
    const ours = chooseSweeper(watch.hook, org, members) === self;
    if (watch.busy !== undefined) return;
    if (watch.ours && !ours) watch.sweep.reset();
    if (ours && !watch.ours) watch.dueAt = 0;
    watch.ours = ours;
    if (!ours) watch.problem = undefined;
    if (!ours || this.#parts.runtime.monotonic() < watch.dueAt || !this.#parts.isReady()) return;
    watch.busy = this.#sweep(watch).finally(() => {
      watch.busy = undefined;
    });
  }

  async #sweep(watch: HookWatch): Promise<void> {
    const { runtime, meter } = this.#parts;
    const { signal } = this.#shutdown;
    let waitMs = this.#options.everyMs;
    try {
      await watch.sweep.run(signal);
      watch.problem = undefined;
      meter.count('mindmesh_sweeps_total', { outcome: 'done' });
    } catch (error) {
      if (signal.aborted) return;
      const { fix, retryAt = 0 } = asMeshError(error);
      waitMs = Math.max(Math.min(waitMs, RETRY_MS), retryAt - runtime.wall());
      watch.problem = { text: errorMessage(error), fix };
      meter.count('mindmesh_sweeps_total', { outcome: 'failed' });
      runtime.log.warn(
        { hook: watch.hook, problem: errorMessage(error) },
        'cannot check webhook deliveries; will retry',
      );
    }
    watch.dueAt = runtime.monotonic() + waitMs;
  }
}

/**
 * Returns the node that sweeps a webhook: a live aggregator that is configured for it. Nodes with the same roster agree
 * on it.
 */
export function chooseSweeper(hook: string, org: string, members: readonly Member[]): PeerId | undefined {
  const mark = digestHookName(hook);
  const eligible = members.filter(
    ({ live, presence: { card, draining } }) =>
      live && !draining && card.org === org && card.roles.includes('aggregator') && card.sweeps?.includes(mark),
  );
  return rendezvousOwner(
    hook,
    eligible.map(({ peer }) => peer),
  );
}

/**
 * Short form of a webhook's name in cards: presences go out every few seconds, and an org may have hundreds of
 * webhooks.
 */
export function digestHookName(hook: string): string {
  return computeDigest([hook], 8);
}
