import { randomUUID } from 'node:crypto';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { fastifySwagger } from '@fastify/swagger';
import type { FastifySchemaCompiler } from 'fastify';
import { type FastifyBaseLogger, type FastifyInstance, type FastifyReply, type FastifyRequest, fastify } from 'fastify';
import { serializerCompiler, type ZodTypeProvider } from 'fastify-type-provider-zod';
import type * as z from 'zod';
import type { TokenRole } from '#protocols/api/access.ts';
import { createParser } from '#protocols/compiled-parser.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Logger, Meter } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { watchAccess } from './auth/access-watch.ts';
import type { Authenticate } from './auth/auth.ts';
import { assertRole, type Caller } from './auth/caller.ts';
import { maskResponse } from './mask-response.ts';
import { describeRoutes } from './openapi.ts';
import { getRetryAfter, MAX_REQUEST_BODY_BYTES, PROBLEM_TYPE, toProblem, toRequestError } from './problems.ts';
import { Upgrades } from './upgrades.ts';

export type App = FastifyInstance<Server, IncomingMessage, ServerResponse, FastifyBaseLogger, ZodTypeProvider>;

/** A group of routes. */
export type Routes = (app: App) => void;

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Served without a token: health, readiness, signed webhooks (T8). */
    open?: boolean;
    /** The role that a caller needs. Every route that is not open has one. */
    access?: TokenRole;
    /** An applier may call the route too. */
    admitsAppliers?: boolean;
    /** Returns credentials, or text that must stay unchanged: responses are not redacted. */
    reveals?: boolean;
    /** The route is called for every event, so its requests are logged only at debug level. */
    isFrequent?: boolean;
  }
  interface FastifyInstance {
    upgrades: Upgrades;
    /** For streams, which bypass the hook that masks secrets in responses. */
    redact: Redact;
  }
  interface FastifyRequest {
    /** Absent on open routes. */
    caller?: Caller;
  }
}

export interface AppOptions {
  readonly surface: string;
  readonly version: string;
}

export interface AppParts {
  readonly routes: readonly Routes[];
  readonly authenticate: Authenticate;
  readonly log: Logger;
  readonly meter: Meter;
  /** Masks secrets in responses. */
  readonly redact: Redact;
  readonly createServer: (handler: (req: IncomingMessage, res: ServerResponse) => void) => Server;
}

/** Validates a part of a request. For a large one, only problems near the start of its lists are reported. */
const compileValidator: FastifySchemaCompiler<z.ZodType> = (route) => {
  const parse = createParser(route.schema);
  return (data) => {
    const parsed = parse(data);
    return parsed.success ? { value: parsed.data } : { error: new Error(parsed.problem) };
  };
};

/** Creates an app with everything that routes share: tokens, problems, metrics and the OpenAPI description. */
export function createApp(options: AppOptions, parts: AppParts): App {
  const app = fastify({
    logger: false,
    bodyLimit: MAX_REQUEST_BODY_BYTES,
    requestIdHeader: false,
    genReqId: resolveRequestId,
    return503OnClosing: false,
    serverFactory: (handler) => parts.createServer(handler),
    // Event ids are long, and some paths contain them.
    routerOptions: { ignoreTrailingSlash: true, maxParamLength: 512 },
  }).withTypeProvider<ZodTypeProvider>();
  // Every body is JSON.
  app.removeContentTypeParser('text/plain');
  app.setValidatorCompiler(compileValidator);
  app.setSerializerCompiler(serializerCompiler);
  app.decorateRequest('caller');
  app.decorate('upgrades', new Upgrades(app.server, (request, response) => app.routing(request, response)));
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.open !== true && config?.access === undefined)
      throw new TypeError(`${method} ${url} has no access role`);
  });
  app.addHook('onRequest', async (request, reply) => {
    reply.header('x-request-id', request.id);
    if (request.is404 || request.routeOptions.config.open === true) return;
    request.caller = await authorize(request, parts.authenticate);
    watchAccess(request.raw, reply.raw, () => authorize(request, parts.authenticate));
  });
  const { redact } = parts;
  app.decorate('redact', redact);
  app.addHook('preSerialization', async ({ routeOptions }, { statusCode }, payload) => {
    const schemas = routeOptions.schema?.response as Readonly<Record<number, z.ZodType>> | undefined;
    return routeOptions.config.reveals === true ? payload : maskResponse(payload, schemas?.[statusCode], redact);
  });
  app.addHook('onResponse', async (request, reply) => recordRequest(request, reply, parts));
  app.setErrorHandler((error, request, reply) => sendProblem(error, request, reply, parts.log));
  app.setNotFoundHandler((request) => {
    throw new MeshError('route-unknown', { method: request.method, path: getPath(request) });
  });
  app.register(fastifySwagger, describeRoutes(options.surface, options.version));
  for (const routes of parts.routes) {
    app.register(async (scope) => routes(scope.withTypeProvider<ZodTypeProvider>()));
  }
  return app;
}

/** Keeps the client's own request id if it is safe to log. */
function resolveRequestId(request: { headers: IncomingMessage['headers'] }): string {
  const header = request.headers['x-request-id'];
  return typeof header === 'string' && /^[\w.:-]{1,64}$/.test(header) ? header : randomUUID();
}

/** @throws MeshError `unauthenticated`, `role-missing` */
async function authorize(request: FastifyRequest, authenticate: Authenticate): Promise<Caller> {
  const { access = 'admin', admitsAppliers = false } = request.routeOptions.config;
  const caller = await authenticate(request.raw);
  if (caller === undefined) throw new MeshError('unauthenticated', {});
  if (!(admitsAppliers && caller.role === 'applier')) assertRole(caller, access);
  return caller;
}

function sendProblem(thrown: unknown, request: FastifyRequest, reply: FastifyReply, log: Logger): FastifyReply {
  const error = toRequestError(thrown, request.headers['content-type']);
  const problem = toProblem(error, { instance: getPath(request), requestId: request.id });
  if (error.http >= 500) log.error({ requestId: request.id, method: request.method, error }, 'request failed');
  const retryAfter = getRetryAfter(error);
  if (retryAfter !== undefined) reply.header('retry-after', retryAfter);
  if (error.code === 'unauthenticated') reply.header('www-authenticate', 'Bearer realm="mindmesh"');
  // Serialised here, so that no schema of the route applies.
  return reply.code(error.http).type(PROBLEM_TYPE).serializer(JSON.stringify).send(problem);
}

function recordRequest(request: FastifyRequest, reply: FastifyReply, { meter, log }: AppParts): void {
  const { method } = request;
  // The route pattern rather than the path, because label cardinality must be bounded.
  const endpoint = request.routeOptions.url ?? 'unknown';
  const seconds = reply.elapsedTime / 1_000;
  meter.count('http_requests_total', { method, endpoint, status: String(reply.statusCode) });
  meter.observe('http_request_duration_seconds', seconds, { method, endpoint });
  meter.observe('http_request_size_bytes', Number(request.headers['content-length'] ?? 0), { method, endpoint });
  meter.observe('http_response_size_bytes', Number(reply.getHeader('content-length') ?? 0), { method, endpoint });
  const { access = 'viewer', isFrequent = false } = request.routeOptions.config;
  const isAction = access !== 'viewer' && !isFrequent;
  const by = request.caller?.proof;
  const facts = { requestId: request.id, method, endpoint, status: reply.statusCode, seconds, by };
  log[isAction ? 'info' : 'debug'](facts, 'request answered');
}

/** Strips the query, which may contain values that do not belong in a response or a log. */
function getPath(request: FastifyRequest): string {
  return request.url.split('?', 1)[0] ?? '/';
}
