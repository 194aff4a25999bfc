import { join } from 'node:path';
import type { V1Ingress } from '@kubernetes/client-node';
import { splitSettings } from '../../daemon/commands/cli/commands/init/cluster/split-settings.ts';
import { CONFIG_FILE } from '../../daemon/node/config/load.ts';
import type { OrgFolder } from './folder.ts';
import { readText } from './keys.ts';
import { coreObject, findSame, type Manifest } from './manifest.ts';
import { NodeSettings } from './settings.ts';

/** Changes the manifests of a directory by what `mindmesh init` has written to it. */
export function applySharedSettings(manifests: readonly Manifest[], { path, layout }: OrgFolder): void {
  if (!layout.sharesSettings) return;
  const file = join(path, CONFIG_FILE);
  const { ops, agents } = splitSettings(readText(file), file);
  for (const part of ['ops', 'agents', 'border'] as const) {
    const configMap = findSame(manifests, coreObject('ConfigMap', layout.namespaces[part], 'mindmesh'));
    if (configMap) new NodeSettings(configMap).override(part === 'agents' ? agents : ops);
  }
  const [rule] = findWebhookIngress(manifests)?.spec?.rules ?? [];
  if (rule && layout.webhookHost && isPlaceholder(rule.host)) rule.host = layout.webhookHost;
}

export function findWebhookIngress(manifests: readonly Manifest[]): V1Ingress | undefined {
  return manifests.find(({ kind, metadata }) => kind === 'Ingress' && metadata.name === 'gitlens-aggregator');
}

export function isPlaceholder(host: string | undefined): boolean {
  return host?.endsWith('.example') ?? false;
}
