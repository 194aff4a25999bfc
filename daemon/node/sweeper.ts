import { Sweeper } from '../../roles/aggregator/github/sweeper.ts';
import type { Config } from '../config/config.ts';
import { createDeliveries } from '../github/deliveries.ts';
import type { Core } from './core.ts';
import { sweptHooks, sweptSince } from './swept-hooks.ts';

/** Looks for missed deliveries; undefined if there is no webhook to sweep. */
export function composeSweeper(config: Config, core: Core): Sweeper | undefined {
  const { every, horizon } = config.ingest.github.sweep;
  const { card, store, roster, runtime, metrics, github, isReady } = core;
  const hooks = sweptHooks(config);
  if (hooks.length === 0 || github === undefined) return undefined;
  const sweeper = new Sweeper(
    // An event beyond the retention would look missing, and be handled twice.
    { self: card.peer, org: card.org, everyMs: every, horizonMs: Math.min(horizon, config.node.retention) },
    {
      hooks: hooks.map((hook) => createDeliveries(hook, github)),
      notBefore: () => sweptSince(card, store.tables),
      tables: store.tables,
      roster,
      runtime,
      meter: metrics,
      isReady,
    },
  );
  metrics.gauge('mindmesh_sweep_missing_events', () => sweeper.report().reduce((sum, { missing }) => sum + missing, 0));
  return sweeper;
}
