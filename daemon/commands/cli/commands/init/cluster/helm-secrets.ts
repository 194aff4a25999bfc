import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { getAtPath } from '#protocols/settings/tree.ts';
import { ORG_FILES, readIssuer } from '../../../../../adapters/credentials/org-files.ts';
import { writeFileAtomic } from '../../../../../node/config/write-file.ts';
import { KNOWN_KEYS, type Part, SECRET_TYPES } from '../../org/known-keys.ts';
import { DEFAULT_LAYOUT } from '../../org/layout.ts';
import type { NodeFiles } from '../node-files.ts';
import { FINGERPRINTS, readValues } from './helm-values.ts';
import { addFingerprint, isNewKey, KUSTOMIZATION, NEW_KEYS } from './key-fingerprints.ts';
import { splitSettings } from './split-settings.ts';
import type { ClusterTarget } from './target.ts';

/** Keys that are not entries of `existingSecrets.keys`. */
const OWN_VALUES: Readonly<Record<string, { readonly path: readonly string[]; readonly parts: readonly Part[] }>> = {
  'mesh-secret': { path: ['secret'], parts: ['ops', 'agents', 'border'] },
  'issuer.json': { path: ['org', 'issuer'], parts: ['ops'] },
  'tailnet-key': { path: ['tailnet', 'authKey'], parts: ['border'] },
};
const LABELS = { 'app.kubernetes.io/part-of': 'mindmesh' };

interface KeySecret {
  readonly name: string;
  readonly namespace: string;
  readonly type: string | undefined;
  /** The files of `keys/`, by their names in the Secret. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Names a Secret and a fingerprint in the values for each file of `keys/`, and writes the manifests that create the
 * Secrets from those files. Each key has its own, so that somebody who has only one key does not delete the others.
 */
export async function writeSecrets(target: ClusterTarget, files: NodeFiles): Promise<void> {
  const keysDir = join(target.dir, 'keys');
  const issuer = await readIssuer(join(keysDir, ORG_FILES.issuer));
  if (issuer) await files.saveValues({ name: issuer.org, publicKeys: issuer.keys, network: issuer.network }, ['org']);
  const values = await readValues(files.file);
  const [{ settings, sources, text = '' }, names] = [await files.load(), await readdir(keysDir)];
  const shared = splitSettings(text, files.file);
  const namespaces: Partial<Record<Part, string>> = {
    ...DEFAULT_LAYOUT.namespaces,
    ...Object(values?.at('namespaces')),
  };
  if (!names.includes('tailnet-key') && !values?.at('existingSecrets', 'tailnet')) namespaces.border = undefined;
  const { enabled, namespace } = settings.sandbox.jobs;
  const isNamed = sources.get('sandbox.jobs.namespace')?.from === 'file';
  if (enabled) namespaces.sandboxes = isNamed ? namespace : `${namespaces.agents?.replace(/-agents$/, '')}-sandboxes`;

  const secrets = new Map<string, KeySecret>();
  const fingerprints: Record<string, string[]> = { ...Object(values?.at(FINGERPRINTS)) };
  for (const file of names.sort()) {
    const refersToIt = (part: 'ops' | 'agents') =>
      JSON.stringify([shared[part], values?.at('settings', part)]).includes(`keys/${file}"`);
    const readers = (['ops', 'agents', 'border'] as const).filter((part) =>
      refersToIt(part === 'agents' ? part : 'ops'),
    );
    const known = KNOWN_KEYS[file];
    const { path, parts } = OWN_VALUES[file] ?? {
      path: ['keys', file],
      parts: [...readers, ...(known?.namespaces ?? [])],
    };
    if (parts.length === 0) continue;
    // Kubernetes prescribes the keys of a Secret that has a type.
    const type = known && SECRET_TYPES[known.secret];
    const [stem, key] = known && type ? [known.secret.replace('mindmesh-', ''), known.field] : [file, file];
    const name = `mindmesh-key-${stem.toLowerCase().replaceAll(/[^a-z0-9]/g, '-')}`;
    // A Secret that the user has named comes from elsewhere.
    if ((getAtPath(values?.at('existingSecrets', ...path), ['name']) ?? name) !== name) continue;
    await files.saveValues({ name, key }, ['existingSecrets', ...path]);
    fingerprints[file] = await addFingerprint(values, keysDir, file);
    for (const namespace of new Set(parts.flatMap((part) => namespaces[part] ?? []))) {
      const id = `${namespace}/${name}`;
      secrets.set(id, { name, namespace, type, files: { ...secrets.get(id)?.files, [key]: file } });
    }
  }

  if (secrets.size > 0) await files.saveValues({ [FINGERPRINTS]: fingerprints });

  const listNamespaces = (some: readonly KeySecret[]) =>
    [...new Set(some.map((secret) => secret.namespace))].map((name) => {
      const labels = {
        ...LABELS,
        'pod-security.kubernetes.io/enforce': name === namespaces.border ? 'privileged' : 'restricted',
      };
      return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } };
    });
  const write = (file: string, content: object) =>
    writeFileAtomic(
      join(keysDir, file),
      `# \`mindmesh init\` writes this file.\n${stringify(content, { version: '1.1' })}`,
    );
  const all = [...secrets.values()];
  await write('namespaces.yaml', { apiVersion: 'v1', kind: 'List', items: listNamespaces(all) });
  const secretGenerator = all.map((secret) => ({
    ...secret,
    files: Object.entries(secret.files).map(([key, file]) => `${key}=${file}`),
  }));
  const generatorOptions = { disableNameSuffixHash: true, labels: LABELS };
  await write(KUSTOMIZATION, { resources: ['namespaces.yaml'], generatorOptions, secretGenerator });

  const changed = all.filter((secret) =>
    Object.values(secret.files).some((file) => isNewKey(target, file, fingerprints[file] ?? [])),
  );
  if (!target.hasOrg || changed.length === 0) return;
  const items = [...listNamespaces(changed), ...(await Promise.all(changed.map((each) => toManifest(each, keysDir))))];
  await write(NEW_KEYS, { apiVersion: 'v1', kind: 'List', items });
}

/** Returns the object that the kustomization generates. */
async function toManifest({ name, namespace, type = 'Opaque', files }: KeySecret, keysDir: string): Promise<object> {
  const data: Record<string, string> = {};
  for (const [key, file] of Object.entries(files)) data[key] = await readFile(join(keysDir, file), 'base64');
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace, labels: LABELS }, type, data };
}
