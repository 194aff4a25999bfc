import type { EffectAdapters, EffectKind } from '#roles/ports/effects.ts';
import type { Config } from '../../../../node/config/config.ts';

/** The effect kinds on a forge, grouped by the `effects` key that enables them. */
const KINDS_BY_KEY = [
  ['comments', ['comment', 'reply', 'reaction']],
  ['reviews', ['review', 'remark-note', 'resolved-thread', 'dismissal']],
  ['labels', ['label']],
  ['issues', ['issue', 'sub-issue']],
  ['checks', ['check-run', 'status']],
  ['pullRequests', ['branch', 'pull-request', 'description', 'ready-for-review']],
  ['merges', ['merge']],
] as const satisfies readonly (readonly [keyof Config['effects'], readonly EffectKind[]])[];

/** Returns the adapters that the configuration allows. */
export function selectAllowed(effects: Config['effects'], adapters: EffectAdapters): EffectAdapters {
  const allowed = new Set<string>(KINDS_BY_KEY.flatMap(([key, kinds]) => (effects[key] === 'off' ? [] : kinds)));
  return Object.fromEntries(Object.entries(adapters).filter(([kind]) => allowed.has(kind)));
}
