import type { Concern } from '#protocols/api/operator.ts';
import type { Definitions } from '#protocols/definitions/definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import { findOfferedEndpoint, type OfferedEndpoint } from '#protocols/presence.ts';
import { warning } from './concerns.ts';
import type { Config } from './config.ts';

/** Returns what other nodes may know of this node's endpoints: no URL, and no token. */
export function listOfferedEndpoints({ endpoints }: Pick<Config, 'endpoints'>): OfferedEndpoint[] {
  return endpoints.map(({ name, generals = [name], concurrency }) => ({ name, generals, concurrency }));
}

/** Returns a warning for each general that would run on this node, if it had the endpoint. */
export function findMissingEndpoints({ generals }: Definitions, config: Pick<Config, 'endpoints' | 'node'>): Concern[] {
  const { roles, cluster } = config.node;
  const endpoints = listOfferedEndpoints(config);
  return generals.flatMap(({ file, manifest, clusters }) => {
    const { name: general, endpoint } = manifest;
    const isPlacedHere = roles.includes('general') && (clusters?.includes(cluster) ?? true);
    if (endpoint === undefined || !isPlacedHere || findOfferedEndpoint({ endpoints }, manifest)) return [];
    const { message, fix } = new MeshError('endpoint-missing', { endpoint, general });
    return warning(`${file} cannot run here: ${message}`, fix);
  });
}
