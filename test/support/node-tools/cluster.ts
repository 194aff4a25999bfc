import assert from 'node:assert/strict';
import type { BuiltInToolName } from '../../../agents/runtime/tools/tools.ts';
import { formatApiPath } from '../../../daemon/adapters/kube/api-path.ts';
import type { KubeRequest } from '../../../daemon/adapters/kube/client.ts';
import { toClusterError } from '../../../daemon/adapters/kube/cluster-errors.ts';
import { type ClusterReaderOptions, KubeClusterReader } from '../../../daemon/adapters/kube/cluster-reader.ts';
import { readText } from '../../../lib/fields.ts';
import type { JsonObject } from '../../../lib/json.ts';
import { formatKind } from '../../../roles/ports/node-tools.ts';
import { callTool } from './call-tool.ts';

interface ClusterOptions extends Partial<ClusterReaderOptions> {
  /** Kinds that RBAC denies. */
  readonly forbidden?: readonly string[];
}

/**
 * Returns the real reader on an API server in memory, which ignores label selectors.
 * @param objects by kind, like `pods` or `certificates.cert-manager.io`
 */
export function createCluster(objects: Readonly<Record<string, readonly JsonObject[]>>, options: ClusterOptions = {}) {
  const kinds = Object.entries(objects).map(([name, [first]]) => {
    const [plural = '', ...rest] = name.split('.');
    const kind = plural.replace(/ies$/, 'y').replace(/(?<=ss)es$|s$/, '');
    const namespaced = first === undefined || readText(first, 'metadata.namespace') !== '';
    return { group: rest.join('.'), version: 'v1', name: plural, kind, namespaced, verbs: ['get', 'list'] };
  });
  const read = async ({ resource, namespace, name, query }: KubeRequest): Promise<unknown> => {
    const groups = [...new Set(kinds.map(({ group }) => group).filter(Boolean))];
    if (resource === '/apis') return { groups: groups.map((name) => ({ name, versions: [{ version: 'v1' }] })) };
    if (typeof resource === 'string') return { resources: kinds.filter((kind) => formatApiPath(kind) === resource) };
    if (options.forbidden?.includes(formatKind(resource))) throw toClusterError('GET', 403, 'forbidden');
    const items = (objects[formatKind(resource)] ?? []).filter(
      (item) =>
        (!namespace || ['', namespace].includes(readText(item, 'metadata.namespace'))) &&
        matchesFields(item, query?.fieldSelector),
    );
    if (name === undefined) return { metadata: {}, items: items.map((item) => ({ metadata: {}, ...item })) };
    const found = items.find((item) => readText(item, 'metadata.name') === name);
    if (found === undefined) throw toClusterError('GET', 404, 'not found');
    return found;
  };
  const connect = async () => ({ read, stream: () => assert.fail('no log is served') });
  const cluster = new KubeClusterReader({ namespaces: [], ...options }, { connect });
  return { cluster, call: (tool: BuiltInToolName, given: object) => callTool(tool, given, { cluster }) };
}

function matchesFields(item: JsonObject, selector = ''): boolean {
  return [...selector.matchAll(/([\w.]+)(!?)=([^,]*)/g)].every(
    ([, path = '', not, value]) => (readText(item, path) === value) === (not === ''),
  );
}

/** An object in the namespace `shop`, unless its metadata has another or none. */
export function buildObject(name: string, { metadata, ...rest }: JsonObject & { metadata?: object } = {}): JsonObject {
  return { metadata: { name, namespace: 'shop', creationTimestamp: '2026-01-02T03:00:00Z', ...metadata }, ...rest };
}
