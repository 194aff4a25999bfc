import type { FastifyRequest } from 'fastify';
import { A2A_PATH, type AgentCard, AgentCardSchema } from '#protocols/api/mindos.ts';
import type { Questions } from '../a2a/handler.ts';
import type { Routes } from '../app.ts';
import { type Caller, requireCaller } from '../auth/caller.ts';
import { toRequestError } from '../problems.ts';

export interface CardApi {
  /**
   * @param url the URL at which this node was reached
   * @param clientUrl the URL that the client used, which differs behind a proxy
   */
  card(url: string, clientUrl: string): AgentCard | Promise<AgentCard>;
}

export interface A2aApi extends CardApi {
  /** Limited to the caller's role. */
  questions(caller: Caller): Questions;
}

const PARSE_ERROR = { jsonrpc: '2.0', id: null, error: { code: -32_700, message: 'The body is not JSON.' } };

export function cardRoute(api: CardApi): Routes {
  return (app) => {
    const schema = {
      summary: 'Names and specialisations of generals, as an A2A agent card',
      response: { 200: AgentCardSchema },
    };
    app.get('/.well-known/agent-card.json', { schema, config: { access: 'viewer' } }, async (request, reply) => {
      reply.header('cache-control', 'private, max-age=60');
      return api.card(`${request.protocol}://${request.host}`, getClientUrl(request));
    });
  };
}

/** The Agent2Agent protocol over JSON-RPC: https://a2a-protocol.org/latest/specification/ */
export function a2aRoute(api: A2aApi): Routes {
  return (app) => {
    let isStopping = false;
    app.addHook('preClose', async () => {
      isStopping = true;
    });
    app.setErrorHandler(async (error, _, reply) => {
      if (toRequestError(error).code !== 'body-not-json') throw error;
      return reply.code(200).send(PARSE_ERROR);
    });
    const schema = { summary: 'Agent2Agent (A2A) endpoint: asking and cancelling require the role operator' };
    app.post(A2A_PATH, { schema, config: { access: 'viewer' } }, async (request) => {
      // Loaded on demand: few nodes get A2A requests.
      const { handleA2aRequest } = await import('../a2a/handler.ts');
      return handleA2aRequest(request.body, String(request.headers['a2a-version'] ?? ''), {
        questions: api.questions(requireCaller(request)),
        isAborted: () => isStopping || request.socket.destroyed,
      });
    });
  };
}

/** The headers need no trust: they only change the response to their own request. */
function getClientUrl({ headers, protocol, host }: FastifyRequest): string {
  const prefix = String(headers['x-forwarded-prefix'] ?? '').replace(/\/$/, '');
  const scheme = headers['x-forwarded-proto'] === 'https' ? 'https' : protocol;
  return `${scheme}://${host}${prefix.startsWith('/') ? prefix : ''}`;
}
