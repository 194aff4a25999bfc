import type { ParsedRepositorySettings } from '../../../protocols/repositories/read-repository-settings.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { loadSettingsWithProblems, type SettingsSource } from './repository-settings.ts';

/** Several generals read the settings for one change, each of them several times. */
const CACHE_TTL_MS = 30_000;

export type SettingsLoader = (source: SettingsSource) => Promise<ParsedRepositorySettings>;

/** Caches the settings of each repository briefly, so that all callers share one read. */
export function createSettingsCache({ monotonic }: Pick<Runtime, 'monotonic'>): SettingsLoader {
  const cache = new Map<string, { readonly at: number; readonly read: Promise<ParsedRepositorySettings> }>();
  return (source) => {
    const now = monotonic();
    for (const [repository, { at }] of cache) if (now - at > CACHE_TTL_MS) cache.delete(repository);
    const cached = cache.get(source.repository);
    if (cached !== undefined) return cached.read;
    const read = loadSettingsWithProblems(source);
    cache.set(source.repository, { at: now, read });
    // The next caller has its own signal, so a failure is not cached.
    read.catch(() => cache.delete(source.repository));
    return read;
  };
}
