import { createSecureContext } from 'node:tls';
import * as z from 'zod';
import { KNOWN_KEYS, type Part, SECRET_TYPES } from '../../daemon/commands/cli/commands/org/known-keys.ts';
import { parseJson } from '../../lib/json.ts';
import type { Keys } from './keys.ts';
import { coreObject, type Manifest } from './manifest.ts';
import type { NodeSettings } from './settings.ts';

/** Whoever has these keys can admit nodes, so settings must not refer to them. */
const ORG_KEYS = ['root.json', 'issuer.json'];

/** Returns the Secrets of one namespace: each gets only the keys that its Pods read. */
export function renderSecrets(part: Part, namespace: string, keys: Keys, settings?: NodeSettings): Manifest[] {
  const secrets = new Map<string, Record<string, string>>();
  const add = (secret: string, field: string, key: string): void => {
    const text = keys.use(key);
    if (text !== undefined)
      secrets.set(secret, { ...secrets.get(secret), [field]: Buffer.from(text).toString('base64') });
  };
  if (part !== 'jobs' && part !== 'sandboxes') add('mindmesh', 'secret', 'mesh-secret');
  if (part === 'ops') {
    for (const key of keys.names()) if (/^(issuer|revoked-.*)\.json$/.test(key)) add('mindmesh-issuer', key, key);
  }
  if (part === 'border' && keys.has('tailnet-key')) {
    add('tailnet', 'auth-key', 'tailnet-key');
    add('tailnet', 'options', 'tailnet-options');
  }
  for (const [key, { secret, field, namespaces, setting }] of Object.entries(KNOWN_KEYS)) {
    const isReplaced = setting !== undefined && (settings?.referencedKeys(setting).length ?? 0) > 0;
    if (namespaces.includes(part) && !isReplaced) add(secret, field, key);
  }
  for (const key of settings?.referencedKeys() ?? []) {
    if (ORG_KEYS.includes(key))
      throw new Error(
        `the settings in ${namespace} refer to keys/${key}, which nodes must not get: remove the reference`,
      );
    if (!keys.has(key))
      throw new Error(`the settings in ${namespace} refer to keys/${key}, which is missing or empty: create that file`);
    add('mindmesh-keys', key, key);
  }
  return [...secrets].map(([name, data]) => ({
    ...coreObject('Secret', namespace, name),
    type: SECRET_TYPES[name] ?? 'Opaque',
    data,
  }));
}

const RegistryAuthSchema = z.object({
  auths: z.record(z.string(), z.object({ auth: z.string().optional(), password: z.string().optional() })),
});

/** Checks the keys that no node reads. Mistakes in them would only show up in the logs of other programs. */
export function checkClusterKeys(keys: Keys): void {
  const [cert, key, auth] = ['tls-cert', 'tls-key', 'registry-auth'].map((name) => keys.use(name));
  if ((cert === undefined) !== (key === undefined)) throw new Error('TLS requires both keys/tls-cert and keys/tls-key');
  try {
    if (cert && key) createSecureContext({ cert, key });
  } catch (error) {
    throw new Error('keys/tls-cert and keys/tls-key must be a certificate and its key, in PEM format', {
      cause: error,
    });
  }
  if (auth !== undefined && !hasPassword(auth)) {
    throw new Error(
      'keys/registry-auth contains no registry credentials: run skopeo login --authfile keys/registry-auth REGISTRY',
    );
  }
}

/** Docker Desktop keeps passwords elsewhere, and leaves empty entries in its file. */
function hasPassword(json: string): boolean {
  const auths = RegistryAuthSchema.safeParse(parseJson(json)).data?.auths ?? {};
  return Object.values(auths).some((each) => each.auth || each.password);
}
