import type { Calls, Endpoints } from '../../../protocols/api/endpoint.ts';
import type { Connection } from './connection.ts';

/** Returns a class with one method for each endpoint, named like the endpoint. */
export function createEndpointClient<All extends Endpoints>(
  endpoints: All,
): new (
  connection: Connection,
) => Calls<All> {
  class EndpointClient {
    constructor(connection: Connection) {
      for (const [name, endpoint] of Object.entries(endpoints)) {
        Object.defineProperty(this, name, { value: (request?: unknown) => connection.call(endpoint, request) });
      }
    }
  }
  return EndpointClient as new (
    connection: Connection,
  ) => Calls<All>;
}
