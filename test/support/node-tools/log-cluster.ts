import type { KubeRequest } from '../../../daemon/adapters/kube/client.ts';
import { KubeClusterReader } from '../../../daemon/adapters/kube/cluster-reader.ts';
import { asObject, type JsonObject } from '../../../lib/json.ts';

export const LOG_START = Date.parse('2026-01-02T03:00:00Z');

/** Adds the times that the kubelet adds, from `LOG_START` on. */
export function stampLines(lines: readonly string[], stepMs = 1000): string {
  return lines
    .map((line, at) => `${new Date(LOG_START + at * stepMs).toISOString().replace('Z', '000000Z')} ${line}\n`)
    .join('');
}

export function buildPod(name: string, status: object = {}, containers: readonly string[] = ['app']): JsonObject {
  return {
    metadata: { name },
    spec: { containers: containers.map((each) => ({ name: each })) },
    status: { containerStatuses: containers.map((each) => ({ name: each, ready: true, ...status })) },
  };
}

/** Returns the real reader on logs whose pieces `serve` returns. Every list has the objects with a status. */
export function createLogCluster(
  objects: readonly JsonObject[],
  serve: (request: KubeRequest) => string | Iterable<string | Uint8Array>,
) {
  const requests: KubeRequest[] = [];
  const lists: KubeRequest[] = [];
  async function* stream(request: KubeRequest): AsyncGenerator<Uint8Array> {
    requests.push(request);
    const served = serve(request);
    for (const piece of typeof served === 'string' ? [served] : served)
      yield typeof piece === 'string' ? Buffer.from(piece) : piece;
  }
  const read = async (request: KubeRequest) => {
    if (request.name) return objects.find(({ metadata }) => asObject(metadata).name === request.name);
    lists.push(request);
    return { metadata: {}, items: objects.filter((object) => 'status' in object) };
  };
  const client = { read, stream };
  return { cluster: new KubeClusterReader({ namespaces: [] }, { connect: async () => client }), requests, lists };
}
