import { MeshError } from '#protocols/errors.ts';
import type { Origin } from './origin.ts';

/** Higher than any minimum that a plugin or the project's own configuration requires. */
const FALLBACK_TAG = 'v9999.0.0';
const MAX_TAG_DISTANCE = 1_000;

const REF = /^([0-9a-f]+)\s+refs\/tags\/(.+?)(?:\^\{\})?$/gm;
/** `v1.2.3`, `1.2rc1` or `20250517`, also after the name of a package: `core-v1.2.3`, `@acme/core@1.2.3`. */
const VERSION_TAG = /^(?<name>\D.*?[-_@/])??(?<tag>v?(?:\d{1,9}(?:\.\d{1,9}){1,3}(?!\d)|\d{1,9}$))/;

/**
 * Returns the version number in the nearest tag of a commit, with its `v` if it has one. Nothing else of the tag's name
 * is kept.
 */
export async function findVersionTag(origin: Origin, sha: string, signal: AbortSignal): Promise<string> {
  try {
    const tags = parseVersionTags(await origin.listTags(signal));
    if (tags.size === 0) return FALLBACK_TAG;
    const commits = tags.has(sha) ? [sha] : await origin.listAncestors(sha, MAX_TAG_DISTANCE, signal);
    return tags.get(commits.find((commit) => tags.has(commit)) ?? '') ?? FALLBACK_TAG;
  } catch (error) {
    if (signal.aborted || !(error instanceof MeshError)) throw error;
    // Few tests depend on the version, so the others should still run.
    return FALLBACK_TAG;
  }
}

/** Returns the highest version of each commit. Tags of single packages count only if there are no others. */
function parseVersionTags(refs: string): ReadonlyMap<string, string> {
  const all = [...refs.matchAll(REF)].flatMap(([, sha = '', ref = '']) => {
    const { name, tag } = VERSION_TAG.exec(ref)?.groups ?? {};
    return tag === undefined || (name !== undefined && !tag.includes('.')) ? [] : [{ sha, name, tag }];
  });
  const plain = all.filter(({ name }) => name === undefined);
  const { compare } = new Intl.Collator('en', { numeric: true });
  const sorted = (plain.length > 0 ? plain : all).sort((a, b) => compare(toVersion(a.tag), toVersion(b.tag)));
  return new Map(sorted.map(({ sha, tag }) => [sha, tag]));
}

export function toVersion(tag: string): string {
  return tag.replace(/^v/, '');
}
