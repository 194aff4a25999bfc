import { findOfferedEndpoint } from '#protocols/presence.ts';
import type { Endpoint, FindEndpoint } from '#roles/ports/endpoints.ts';
import type { Config } from './config/config.ts';
import { listOfferedEndpoints } from './config/offered-endpoints.ts';

export interface ComposedEndpoints {
  readonly all: ReadonlyMap<string, Endpoint>;
  readonly find: FindEndpoint;
}

/** Connects to nothing yet: a service that is down must not keep the node from starting. */
export async function composeEndpoints(config: Pick<Config, 'endpoints'>): Promise<ComposedEndpoints> {
  const all = new Map<string, Endpoint>();
  for (const options of config.endpoints) all.set(options.name, await openEndpoint(options));
  const endpoints = listOfferedEndpoints(config);
  return { all, find: (endpoint, name) => findOfferedEndpoint({ endpoints }, { name, endpoint }) && all.get(endpoint) };
}

/** Loaded on demand: most nodes have no endpoint. */
async function openEndpoint(options: Config['endpoints'][number]): Promise<Endpoint> {
  if (options.protocol === 'http')
    return (await import('../adapters/endpoints/http-endpoint.ts')).createHttpEndpoint(options);
  return new (await import('../adapters/endpoints/a2a-endpoint.ts')).A2aEndpoint(options);
}
