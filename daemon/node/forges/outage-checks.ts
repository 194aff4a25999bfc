import { assembleEffects } from '#roles/effects/assemble.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';

/** Returns no step unless this node has a forge credential and `effects.checks`, but no generals. */
export async function composeOutageChecks(core: Core): Promise<LifecycleStep[]> {
  const { card, replica, store, roster, runtime, metrics, platform, definitions: sets, isReady, knownSince } = core;
  if (platform.client === undefined || card.checkAuthor === undefined || card.roles.includes('general')) return [];
  const { watchOutageChecks } = await import('#agents/review/merge-check/outage-checks.ts');
  const adapters = { 'check-run': (await platform.client.loadEffects())['check-run'] };
  const parts = { journal: replica, tables: store.tables, runtime, meter: metrics, stalls: core.stalls };
  const { service, start, stop } = assembleEffects({ self: card.peer, tries: 1 }, { ...parts, adapters });
  const checks = watchOutageChecks(card.peer, { ...parts, roster, service, sets, isReady, knownSince });
  return [
    { name: 'effects', start, stop },
    { name: 'outage checks', start: () => checks.start(), stop: () => checks.stop() },
  ];
}
