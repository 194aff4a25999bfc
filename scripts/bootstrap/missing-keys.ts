import { randomBytes } from 'node:crypto';
import type { OrgFolder } from './folder.ts';
import type { Keys } from './keys.ts';
import { getLive } from './kubectl.ts';
import { coreObject, findSame, type Manifest, readField } from './manifest.ts';
import { NodeSettings } from './settings.ts';

/**
 * Generates the keys that need no external service. Installed keys are reused: a new mesh secret would split the mesh.
 */
export async function addMissingKeys(keys: Keys, manifests: readonly Manifest[], folder: OrgFolder): Promise<void> {
  const { ops, border } = folder.layout.namespaces;
  const random = (): string => randomBytes(32).toString('hex');
  const [org] = getLive([coreObject('ConfigMap', ops, 'mindmesh-org')]);
  const readInstalled = (namespace: string, secret: string, field: string): string | undefined =>
    org?.data?.keys?.includes(folder.key)
      ? readField(getLive([coreObject('Secret', namespace, secret)])[0], field)
      : undefined;
  if (!keys.has('mesh-secret'))
    await keys.write('mesh-secret', () => readInstalled(ops, 'mindmesh', 'secret') ?? random());

  const configMap = findSame(manifests, coreObject('ConfigMap', ops, 'mindmesh'));
  const settings = configMap && new NodeSettings(configMap);
  // `mindmesh init` has asked whether GitHub sends webhooks. An unused secret would cause warnings of missed ones.
  const isConfigured =
    settings?.has('ingest.github.secrets') || (folder.layout.sharesSettings && settings?.has('github'));
  if (
    !keys.has('github-webhook-secret') &&
    !isConfigured &&
    getLive([coreObject('Secret', ops, 'github')]).length === 0
  ) {
    await keys.write('github-webhook-secret', random);
  }

  if (keys.has('tailnet-key') && !keys.has('tailnet-options')) {
    const options = readInstalled(border, 'tailnet', 'options');
    if (options) await keys.write('tailnet-options', () => options);
  }
}
