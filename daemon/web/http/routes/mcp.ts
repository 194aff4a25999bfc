import { MeshError } from '#protocols/errors.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { App, Routes } from '../app.ts';
import { type Caller, requireCaller } from '../auth/caller.ts';
import { isSameOrigin } from '../auth/same-origin.ts';

export interface McpApi {
  /** Handles a Model Context Protocol request with the caller's role. */
  mcp(request: Request, body: unknown, caller: Caller, redact: Redact): Promise<Response>;
}

const MCP_PATH = '/mcp';

/** The Model Context Protocol over HTTP: tools for agents of project managers and others. */
export function mcpRoutes(api: McpApi): Routes {
  return (app: App) => {
    const schema = { summary: 'Model Context Protocol (MCP) endpoint with tools for agents' };
    app.post(MCP_PATH, { schema, config: { access: 'viewer' } }, async (request, reply) => {
      // The protocol requires this check, against DNS rebinding. Editors have origins of other schemes.
      if (/^https?:/.test(request.headers.origin ?? '') && !isSameOrigin(request.raw)) {
        const fix = 'Call the endpoint from an MCP client, without an Origin header.';
        throw new MeshError('not-allowed', { who: 'a cross-origin web page', action: `call ${MCP_PATH}` }, { fix });
      }
      const headers = new Headers();
      for (const [name, value] of Object.entries(request.headers)) {
        if (value !== undefined) headers.set(name, String(value));
      }
      const url = `http://${request.headers.host ?? 'localhost'}${request.url}`;
      const webRequest = new Request(url, { method: 'POST', headers, body: JSON.stringify(request.body) });
      return reply.send(await api.mcp(webRequest, request.body, requireCaller(request), app.redact));
    });
    // This server has neither streams nor sessions. Clients continue after 405, but some give up after 404.
    app.route({
      method: ['GET', 'DELETE'],
      url: MCP_PATH,
      schema: { hide: true },
      config: { open: true },
      handler: async (_, reply) => reply.code(405).header('allow', 'POST').send(),
    });
  };
}
