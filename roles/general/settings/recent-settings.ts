import type { ReadSettings } from '../../../protocols/read-repository-settings.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { readSettingsAt, type SettingsSite } from './repository-settings.ts';

/** Several generals read the settings for one change, each of them several times. */
const FRESH_MS = 30_000;

export type RecentSettings = (site: SettingsSite) => Promise<ReadSettings>;

/** Reads the settings of each repository once for all callers within a short time. */
export function recentSettings({ monotonic }: Pick<Runtime, 'monotonic'>): RecentSettings {
  const known = new Map<string, { readonly at: number; readonly read: Promise<ReadSettings> }>();
  return (site) => {
    const now = monotonic();
    for (const [repository, { at }] of known) if (now - at > FRESH_MS) known.delete(repository);
    const recent = known.get(site.repository);
    if (recent !== undefined) return recent.read;
    const read = readSettingsAt(site);
    known.set(site.repository, { at: now, read });
    // The next caller has its own signal, so a failure is not kept.
    read.catch(() => known.delete(site.repository));
    return read;
  };
}
