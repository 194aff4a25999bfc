import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { V1Ingress, V1VolumeProjection } from '@kubernetes/client-node';
import { GENERALS } from '../../protocols/generals.ts';
import { exposeOrchestrators } from './expose.ts';
import type { OrgFolder } from './folder.ts';
import { customWorkloads, type OrgGenerals, readGenerals } from './generals.ts';
import { addJoinContainer, addTailscale, renderJoinSecrets, selectGenerals } from './joined.ts';
import { type Keys, readText } from './keys.ts';
import {
  containerOf,
  coreObject,
  findSame,
  isWorkload,
  listInputs,
  type Manifest,
  refOf,
  type Workload,
} from './manifest.ts';
import { extendReaderRole } from './reader-role.ts';
import { addSandboxes } from './sandboxes.ts';
import { checkClusterKeys, renderSecrets } from './secrets.ts';
import { NodeSettings } from './settings.ts';

export const CONFIG_DIR = '/etc/mindmesh';

/** Adds the keys, policy and generals of an org directory to the output of its kustomization. */
export async function render(manifests: readonly Manifest[], folder: OrgFolder, keys: Keys): Promise<Manifest[]> {
  checkClusterKeys(keys);
  const { namespaces, storageClass, expose, joined } = folder.layout;
  const generals = await readGenerals(folder.path);
  const shipped = [...structuredClone(manifests), ...customWorkloads(manifests, generals)];
  const objects = joined ? selectGenerals(shipped, namespaces.agents) : shipped;
  const added = joined ? renderJoinSecrets(namespaces.agents, keys) : renderSecrets('jobs', namespaces.jobs, keys);
  if (joined && keys.has('tailnet-key')) addTailscale(objects, manifests);
  if (expose) added.push(...exposeOrchestrators(objects, expose));
  for (const part of ['ops', 'agents', 'border'] as const) {
    const namespace = namespaces[part];
    const configMap = findSame(objects, coreObject('ConfigMap', namespace, 'mindmesh'));
    if (configMap === undefined) continue;
    const settings = new NodeSettings(configMap);
    const addConfigMap = (name: string, data: Record<string, string>): void => {
      added.push({ ...coreObject('ConfigMap', namespace, name), data });
    };
    added.push(...renderSecrets(part, namespace, keys, settings));
    if (!joined) addConfigMap('mindmesh-org', { name: folder.org, keys: folder.key });
    if (generals.custom.length > 0)
      settings.setDefault('generals', [...GENERALS.map(({ name }) => name), ...generals.custom]);
    if (part !== 'agents') {
      addConfigMap('mindmesh-partners', { 'orgs.yaml': readText(join(folder.path, 'orgs.yaml')) });
      configureJobs(settings, objects, keys);
      if (storageClass) settings.setDefault('jobs.storageClass', storageClass);
    } else if (generals.files.size > 0) {
      addConfigMap(
        'mindmesh-generals',
        Object.fromEntries([...generals.files].map(([path, text]) => [flatten(path), text])),
      );
      settings.setDefault('node.generalsDir', 'generals');
    }
    if (part === 'agents') {
      extendReaderRole(objects, settings);
      added.push(...addSandboxes(objects, settings, namespaces, keys));
    }
    // tailscaled would create it, but then undo.sh would not know it.
    if (part === 'border') added.push(coreObject('Secret', namespace, 'tailnet-state'));
  }
  const all = [...added.filter((object) => !findSame(objects, object)), ...objects];
  for (const workload of objects.filter(isWorkload)) {
    mountInputs(workload, all, generals);
    if (joined) addJoinContainer(workload);
    addChecksum(workload, all);
  }
  if (keys.has('tls-cert')) for (const ingress of objects.filter(({ kind }) => kind === 'Ingress')) addTls(ingress);
  return all;
}

/** Omits the privileged Pod, which cannot start without an auth key, and its service account's permission to enrol. */
export function withoutBorder(manifests: readonly Manifest[], border: string): Manifest[] {
  const others = structuredClone(manifests).filter(
    ({ kind, metadata }) => (kind === 'Namespace' ? metadata.name : metadata.namespace) !== border,
  );
  for (const variable of others.filter(isWorkload).flatMap((workload) => containerOf(workload).env ?? [])) {
    if (variable.name === 'MINDMESH_ORG_PODS')
      variable.value &&= variable.value.replace(`,${border}/mindmesh=orchestrator`, '');
  }
  return others;
}

function configureJobs(settings: NodeSettings, objects: readonly Manifest[], keys: Keys): void {
  if (keys.has('registry-auth')) settings.setDefault('jobs.imagePullSecrets', ['mindmesh-registry']);
  const orchestrator = objects.filter(isWorkload).find(({ metadata }) => metadata.name === 'mindos-orchestrator');
  const [, name, tag] =
    /^([^@]+):([\w.-]+)(?:@.*)?$/.exec((orchestrator && containerOf(orchestrator).image) ?? '') ?? [];
  if (name === undefined) return;
  settings.setDefault('jobs.image', `${name}-agent:${tag}`);
  settings.setDefault('jobs.editor.image', `${name}-editor:${tag}`);
}

function mountInputs(workload: Workload, objects: readonly Manifest[], { files }: OrgGenerals): void {
  const pod = workload.spec.template.spec;
  const container = containerOf(workload);
  const find = (kind: string, name: string): Manifest | undefined =>
    findSame(objects, coreObject(kind, workload.metadata.namespace, name));
  const project = (source: V1VolumeProjection): void => {
    const sources = pod.volumes?.find(({ name }) => name === 'config')?.projected?.sources;
    if (sources === undefined)
      throw new Error(`${refOf(workload)} must have a projected volume named config, for keys and generals`);
    sources.push(source);
  };
  const keys = Object.keys(find('Secret', 'mindmesh-keys')?.data ?? {}).sort();
  if (keys.length > 0) {
    // A node rejects a secret file that is readable outside its group.
    project({
      secret: { name: 'mindmesh-keys', items: keys.map((key) => ({ key, path: `keys/${key}`, mode: 0o440 })) },
    });
  }
  if (keys.includes('ca-certificates')) {
    container.env?.push({ name: 'NODE_EXTRA_CA_CERTS', value: `${CONFIG_DIR}/keys/ca-certificates` });
  }
  if (keys.includes('npmrc')) container.env?.push({ name: 'npm_config_userconfig', value: `${CONFIG_DIR}/keys/npmrc` });
  if (find('ConfigMap', 'mindmesh-generals')) {
    const items = [...files.keys()].map((path) => ({ key: flatten(path), path: `generals/${path}` }));
    project({ configMap: { name: 'mindmesh-generals', items } });
  }
  if (find('Secret', 'mindmesh-proxy'))
    container.envFrom = [...(container.envFrom ?? []), { secretRef: { name: 'mindmesh-proxy' } }];
  if (find('Secret', 'mindmesh-registry'))
    pod.imagePullSecrets = [...(pod.imagePullSecrets ?? []), { name: 'mindmesh-registry' }];
}

/** Pods restart only when their template changes. The mesh secret salts the hash, so weak keys cannot be guessed. */
function addChecksum(workload: Workload, objects: readonly Manifest[]): void {
  const contents = listInputs(workload)
    // Nodes reload this ConfigMap without a restart.
    .filter(({ source }) => source.metadata.name !== 'mindmesh-partners')
    .map(({ source, field }) => {
      const data = findSame(objects, source)?.data;
      return field === undefined ? data : data?.[field];
    });
  const { metadata } = workload.spec.template;
  metadata.annotations = { ...metadata.annotations, 'mindmesh.dev/checksum': hash('sha256', JSON.stringify(contents)) };
}

function addTls({ spec }: V1Ingress): void {
  if (spec) spec.tls ??= [{ secretName: 'mindmesh-tls', hosts: spec.rules?.flatMap(({ host }) => host ?? []) ?? [] }];
}

/** ConfigMaps have no directories. */
function flatten(path: string): string {
  return path.replaceAll('/', '__');
}
