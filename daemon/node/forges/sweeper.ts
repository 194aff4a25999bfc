import { sumBy } from '#lib/sum.ts';
import { Sweeper } from '#roles/aggregator/github/sweeper.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { loadSweepStart } from './swept-hooks.ts';

/** Builds the sweep for missed deliveries; undefined if there is no webhook to sweep. */
export function composeSweeper(config: Config, core: Core): Sweeper | undefined {
  const { every, horizon } = config.ingest.github.sweep;
  const { card, store, roster, runtime, metrics, platform, isReady } = core;
  const hooks = platform.client?.webhooks ?? [];
  if (hooks.length === 0) return undefined;
  const sweeper = new Sweeper(
    // An event beyond the retention would look missing, and be handled twice.
    { self: card.peer, org: card.org, everyMs: every, horizonMs: Math.min(horizon, config.node.retention) },
    {
      hooks,
      notBefore: () => loadSweepStart(card, store.tables),
      tables: store.tables,
      roster,
      runtime,
      meter: metrics,
      isReady,
    },
  );
  metrics.gauge('mindmesh_sweep_missing_events', () => sumBy(sweeper.report(), ({ missing }) => missing));
  return sweeper;
}
