import * as z from 'zod';
import { errorMessage } from '#protocols/errors.ts';
import type { ControlServer } from './machine-list.ts';
import type { Machine } from './machines.ts';

/** The fields of `GET /api/v1/node` that are used. */
const NodesSchema = z.object({
  nodes: z.array(z.object({ ipAddresses: z.array(z.string()), tags: z.array(z.string()).default([]) })),
});

export const REQUEST_TIMEOUT_MS = 10_000;

/** Queries the API of a Headscale server, for nodes that cannot reach the tailscaled of their machine. */
export class Headscale implements ControlServer {
  readonly name: string;
  readonly #url: URL;
  readonly #key: () => string;

  /** @param key returns the current API key */
  constructor(url: string, key: () => string) {
    this.#url = new URL('api/v1/node', url.endsWith('/') ? url : `${url}/`);
    this.name = `Headscale at ${this.#url.host}`;
    this.#key = key;
  }

  async machines(): Promise<readonly Machine[]> {
    const headers = { authorization: `Bearer ${this.#key()}` };
    const response = await fetch(this.#url, { headers, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).catch(
      (error) => {
        throw new Error(`no response: ${errorMessage(error.cause ?? error)}`, { cause: error });
      },
    );
    if (response.status === 401) {
      throw new Error('Headscale rejected the API key: create a new one with `headscale apikeys create`');
    }
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    const { data } = NodesSchema.safeParse(await response.json());
    if (data === undefined) throw new Error('the response is not from Headscale');
    return data.nodes.map(({ ipAddresses, tags }) => ({ addresses: ipAddresses, tags }));
  }
}
