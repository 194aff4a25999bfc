import { ignoreError } from '#lib/ignore-error.ts';
import type { JsonObject } from '#lib/json.ts';
import { hasCode } from '#protocols/errors.ts';
import type { ClusterReader, ListQuery } from '#roles/ports/node-tools.ts';

/** Returns nothing unless all objects could be read, so that none is reported as absent that was only not seen. */
export async function listAll(
  query: ListQuery,
  cluster: ClusterReader,
  signal: AbortSignal,
): Promise<readonly JsonObject[] | undefined> {
  const list = await ignoreError(cluster.list(query, signal), (error) => hasCode(error, 'tool-failed'));
  return list?.cut === false ? list.items : undefined;
}
