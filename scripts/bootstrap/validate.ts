import type { V1EnvVar } from '@kubernetes/client-node';
import type { Settings } from '../../daemon/node/config/config.ts';
import { type LoadOptions, loadConfig, loadSettings } from '../../daemon/node/config/load.ts';
import { hasCode } from '../../protocols/errors.ts';
import { containerOf, coreObject, findSame, type Manifest, readField, refOf, type Workload } from './manifest.ts';
import { CONFIG_DIR } from './render.ts';

export interface ConfiguredNode {
  readonly workload: Workload;
  readonly settings: Settings;
}

/**
 * Loads the configuration as the Pod would: a StatefulSet stops its Pod before it learns that the next cannot start.
 * @param objects Secrets and ConfigMaps as they will be
 */
export async function validateNode(workload: Workload, objects: readonly Manifest[]): Promise<ConfiguredNode> {
  const find: Find = (kind, name = '') => findSame(objects, coreObject(kind, workload.metadata.namespace, name));
  const files = collectFiles(workload, find);
  let readsOtherVolume = false;
  const options: LoadOptions = {
    cwd: CONFIG_DIR,
    hostname: workload.metadata.name,
    env: collectEnvironment(workload, find),
    files: {
      read: async (path) => {
        readsOtherVolume ||= !files.has(path) && isOnOtherVolume(workload, path);
        return files.get(path);
      },
      owner: async (path) => {
        throw new Error(`${path} exists only in the Pod`);
      },
      groups: () => undefined,
    },
  };
  try {
    const { settings } = await loadSettings(options);
    await loadConfig(options).catch((error: unknown) => {
      if (!readsOtherVolume || !hasCode(error, 'secret-unreadable')) throw error;
    });
    return { workload, settings };
  } catch (error) {
    throw new Error(`${refOf(workload)} would not start: fix its settings or keys/`, {
      cause: error,
    });
  }
}

type Find = (kind: string, name: string | undefined) => Manifest | undefined;

function collectEnvironment(workload: Workload, find: Find): Record<string, string | undefined> {
  const { env = [], envFrom = [] } = containerOf(workload);
  const imported = envFrom.flatMap(({ prefix = '', secretRef, configMapRef }) => {
    const source = find('Secret', secretRef?.name) ?? find('ConfigMap', configMapRef?.name);
    return Object.keys(source?.data ?? {}).map((field) => [prefix + field, readField(source, field)]);
  });
  const resolve = ({ value, valueFrom: { secretKeyRef, configMapKeyRef } = {} }: V1EnvVar): string | undefined => {
    if (secretKeyRef) return readField(find('Secret', secretKeyRef.name), secretKeyRef.key);
    if (configMapKeyRef) return readField(find('ConfigMap', configMapKeyRef.name), configMapKeyRef.key);
    // Only kubelet can expand `$(POD_IP)`.
    return value?.includes('$(') ? undefined : value;
  };
  const declared = env.map((variable) => [variable.name, resolve(variable)]).filter(([, value]) => value !== undefined);
  return Object.fromEntries([...imported, ...declared]);
}

function collectFiles({ spec }: Workload, find: Find): Map<string, Uint8Array> {
  const files = new Map<string, Uint8Array>();
  const volume = spec.template.spec.volumes?.find(({ name }) => name === 'config');
  for (const { secret, configMap } of volume?.projected?.sources ?? []) {
    const source = find('Secret', secret?.name) ?? find('ConfigMap', configMap?.name);
    const items = (secret ?? configMap)?.items ?? Object.keys(source?.data ?? {}).map((key) => ({ key, path: key }));
    for (const { key, path } of items) {
      const text = readField(source, key);
      if (text !== undefined) files.set(`${CONFIG_DIR}/${path}`, Buffer.from(text));
    }
  }
  return files;
}

/** A CSI driver or an injected sidecar may provide such a file. */
function isOnOtherVolume(workload: Workload, path: string): boolean {
  const mounts =
    containerOf(workload).volumeMounts?.filter(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`)) ?? [];
  return mounts.length === 0 || mounts.some(({ name }) => name !== 'config' && name !== 'data');
}
