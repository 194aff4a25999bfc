import { asObject } from '#lib/json.ts';
import type { Endpoint, Endpoints, Handlers, OperatorAction } from '#protocols/api/endpoint.ts';
import type { Page } from '#protocols/api/page.ts';
import type { App } from '../app.ts';
import { formatActorName, requireCaller } from '../auth/caller.ts';
import { setNextPageHeaders } from './next-page.ts';

export interface EndpointOptions {
  /** Called and awaited before the response of any endpoint that viewers may not use. */
  readonly onAction?: (action: OperatorAction) => Promise<void>;
}

/** Adds one route for each endpoint. The handler of an endpoint has the endpoint's name. */
export function serveEndpoints<All extends Endpoints>(
  app: App,
  endpoints: All,
  api: Handlers<All>,
  { onAction = async () => undefined }: EndpointOptions = {},
): void {
  for (const [name, endpoint] of Object.entries(endpoints)) {
    // The endpoint's schema has validated the request.
    const handle = api[name] as unknown as (request: unknown) => Promise<unknown>;
    serve(app, endpoint, async (request, by) => {
      const answer = await handle(endpoint.argument === undefined ? request : asObject(request)[endpoint.argument]);
      if (endpoint.access !== 'viewer') await onAction({ name, by, request, answer });
      return answer;
    });
  }
}

function serve(app: App, endpoint: Endpoint, handle: (request: unknown, by: string) => Promise<unknown>): void {
  const { method, path: url, summary, access, request, response, speaker, reveals = false, status = 200 } = endpoint;
  const inputSchema = request && (method === 'GET' ? { querystring: request } : { body: request });
  app.route({
    method,
    url,
    schema: { summary, ...inputSchema, response: { [status]: response } },
    config: { access, admitsAppliers: endpoint.admitsAppliers, reveals },
    handler: async (incoming, reply) => {
      const input = method === 'GET' ? incoming.query : incoming.body;
      const claimed: unknown = speaker && asObject(input)[speaker];
      const by = formatActorName(requireCaller(incoming), typeof claimed === 'string' ? claimed : undefined);
      reply.code(status);
      const result = await handle(speaker === undefined ? input : { ...asObject(input), [speaker]: by }, by);
      if (endpoint.paged !== true) return result;
      const { items, next } = result as Page<unknown>;
      setNextPageHeaders(reply, next);
      return items;
    },
  });
}
