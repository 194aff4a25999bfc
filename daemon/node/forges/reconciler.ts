import { loadSettingsWithProblems } from '#agents/context/settings/repository-settings.ts';
import { canReconcile } from '#agents/review/reconcile/connected.ts';
import { Reconciler } from '#agents/review/reconcile/reconciler.ts';
import type { Poller } from '#roles/aggregator/poll/poller.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { createFeedOpener, openCursorStore } from './poller.ts';

/** Builds the reconciler; undefined if this node may write no events, or has credentials for no forge. */
export function composeReconciler(config: Config, core: Core, poller: Poller | undefined): Reconciler | undefined {
  const { card, replica, store, roster, runtime, platform, isReady } = core;
  if (!canReconcile(card) || platform.client === undefined) return undefined;
  const { forge } = platform.client;
  const openFeed = createFeedOpener(platform);
  const polling = poller && { cursors: openCursorStore(config), repositories: () => poller.repositories() };
  return new Reconciler(
    { self: card, horizonMs: config.node.retention },
    {
      journal: replica,
      tables: store.tables,
      roster,
      runtime,
      polling,
      openFeed,
      isReady,
      note: core.note,
      forge,
      sets: core.definitions,
      loadSettings: (repository, signal) =>
        loadSettingsWithProblems({ repository, forge, reviewDefaults: core.orgSettings.reviewDefaults, signal }),
    },
  );
}
