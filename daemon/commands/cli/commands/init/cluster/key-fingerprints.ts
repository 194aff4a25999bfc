// Git ignores `keys/`, so only the values can show a clone that its copy of a key is out of date.
import { scryptSync } from 'node:crypto';
import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { exists } from '../../../../../node/config/exists.ts';
import { FINGERPRINTS, type HelmValues } from './helm-values.ts';
import type { ClusterTarget } from './target.ts';

/** Has all keys, for a cluster that has none. */
export const KUSTOMIZATION = 'kustomization.yaml';
/** Has the keys that the last run has added or replaced. Any other key may be older than that of the cluster. */
export const NEW_KEYS = 'new-keys.yaml';

/** A key may contain a password, so the hash is slow, and too short to confirm a guess. */
function computeFingerprint(name: string, content: string): string {
  return `k${scryptSync(content.trim(), name, 4).toString('hex')}`;
}

/** Oldest first. */
function listFingerprints(values: HelmValues | undefined, name: string): string[] {
  return [values?.at(FINGERPRINTS, name) ?? []].flat().map(String);
}

/** Returns the fingerprints of a key after its file has become the current version. */
export async function addFingerprint(values: HelmValues | undefined, keysDir: string, name: string): Promise<string[]> {
  const current = computeFingerprint(name, await readFile(join(keysDir, name), 'utf8'));
  return [...listFingerprints(values, name).filter((each) => each !== current), current];
}

/** Whether this run has made a key the current one. `fingerprints` are those that it records. */
export function isNewKey(
  { values, declaredKeys }: ClusterTarget,
  name: string,
  fingerprints: readonly string[],
): boolean {
  return declaredKeys.includes(name) || listFingerprints(values, name).at(-1) !== fingerprints.at(-1);
}

function classifyKey({ values, declaredKeys }: ClusterTarget, name: string, content: string) {
  const known = listFingerprints(values, name);
  if (known.length === 0 || declaredKeys.includes(name)) return 'current';
  const fingerprint = computeFingerprint(name, content);
  if (fingerprint === known.at(-1)) return 'current';
  return known.includes(fingerprint) ? 'replaced' : 'unknown';
}

/** An old command line may still name the file of an old key. @throws MeshError `setup-failed` */
export function rejectReplacedKey(target: ClusterTarget, name: string, content: string): void {
  if (classifyKey(target, name, content) !== 'replaced') return;
  const problem = `the given ${name} is an older key, which has been replaced according to ${target.path}`;
  const fix = `Pass the current key, or none. To return to the older key, add --new-keys ${name}.`;
  throw new MeshError('setup-failed', { problem, fix });
}

/**
 * Renames the files of replaced keys to `NAME.replaced`, so that neither `init` nor kubectl uses them.
 * @returns their names
 * @throws MeshError `setup-failed` for a file that may be newer or older than the key in the values
 */
export async function setAsideReplacedKeys(target: ClusterTarget): Promise<string[]> {
  const [keysDir, given] = [join(target.dir, 'keys'), join(target.given, 'keys')];
  const found = { current: [] as string[], replaced: [] as string[], unknown: [] as string[] };
  for (const name of Object.keys(target.values?.at(FINGERPRINTS) ?? {})) {
    const file = join(keysDir, name);
    // Only a plain name is a file of this directory.
    if (/^\w[\w.-]*$/.test(name) && (await exists(file)))
      found[classifyKey(target, name, await readFile(file, 'utf8'))].push(name);
  }
  const { replaced, unknown } = found;
  // It lists these files, and must not be applied if this run fails.
  if (replaced.length + unknown.length > 0) await rm(join(keysDir, KUSTOMIZATION), { force: true });
  if (unknown.length > 0) {
    const problem = `${target.path} has the fingerprint of another key than ${unknown.map((name) => join(given, name)).join(' and ')}`;
    const fix = `If somebody else has replaced the key, move your file out of ${given}. To replace the key with your file, add --new-keys ${unknown.join(',')}.`;
    throw new MeshError('setup-failed', { problem, fix });
  }
  for (const name of replaced) await rename(join(keysDir, name), join(keysDir, `${name}.replaced`));
  return replaced;
}
