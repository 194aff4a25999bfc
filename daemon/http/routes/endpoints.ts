import type { Endpoint, Endpoints, Handlers } from '../../../protocols/api/endpoint.ts';
import type { Page } from '../../../protocols/api/page.ts';
import type { App } from '../app.ts';
import { callerOf, recordedName } from '../auth/caller.ts';
import { announceNext } from './next-page.ts';

/** A request that changed something, with the one who sent it. */
interface ActedUpon {
  /** Name of the endpoint. */
  readonly name: string;
  readonly by: string;
  readonly request: unknown;
  readonly answer: unknown;
}

export interface EndpointOptions {
  /** Called before an answer of an endpoint that viewers may not use. The answer waits for it. */
  readonly acted?: ((act: ActedUpon) => Promise<void>) | undefined;
}

/** Adds one route for each endpoint. The handler of an endpoint has the endpoint's name. */
export function serveEndpoints<All extends Endpoints>(
  app: App,
  endpoints: All,
  api: Handlers<All>,
  { acted = async () => undefined }: EndpointOptions = {},
): void {
  for (const [name, endpoint] of Object.entries(endpoints)) {
    // The endpoint's schema has checked the request.
    const handle = api[name] as unknown as (request: unknown) => Promise<unknown>;
    serve(app, endpoint, async (request, by) => {
      const answer = await handle(endpoint.argument === undefined ? request : Object(request)[endpoint.argument]);
      if (endpoint.access !== 'viewer') await acted({ name, by, request, answer });
      return answer;
    });
  }
}

function serve(app: App, endpoint: Endpoint, handle: (request: unknown, by: string) => Promise<unknown>): void {
  const { method, path: url, summary, access, request, response, speaker, reveals = false, status = 200 } = endpoint;
  const takes = request && (method === 'GET' ? { querystring: request } : { body: request });
  app.route({
    method,
    url,
    schema: { summary, ...takes, response: { [status]: response } },
    config: { access, reveals },
    handler: async (sent, reply) => {
      const given = method === 'GET' ? sent.query : sent.body;
      const claimed: unknown = speaker && Object(given)[speaker];
      const by = recordedName(callerOf(sent), typeof claimed === 'string' ? claimed : undefined);
      reply.code(status);
      const answer = await handle(speaker === undefined ? given : { ...Object(given), [speaker]: by }, by);
      if (endpoint.paged !== true) return answer;
      const { items, next } = answer as Page<unknown>;
      announceNext(reply, next);
      return items;
    },
  });
}
