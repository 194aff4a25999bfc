import * as z from 'zod';
import type { App, Routes } from '../app.ts';
import { renderDocs } from './docs-page.ts';
import { relativeRoot } from './relative-root.ts';

/** One condition for readiness. */
export interface ReadinessCheck {
  readonly name: string;
  readonly ok: boolean;
  /** What is missing, for people. */
  readonly detail?: string;
}

/** Facts for the routes that every role has. */
export interface OpsApi {
  /** The mindmesh version. */
  readonly version: string;
  /** Monotonic: milliseconds since the start. */
  uptimeMs(): number;
  /** The node is ready if all checks are ok. */
  checks(): readonly ReadinessCheck[];
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
}

const HealthSchema = z.object({
  status: z.literal('ok'),
  service: z.literal('mindmesh'),
  role: z.string(),
  version: z.string(),
  uptime_seconds: z.number(),
});

const CheckSchema = z.object({ name: z.string(), ok: z.boolean(), detail: z.string().optional() });
const ReadySchema = z.object({ ready: z.boolean(), checks: z.array(CheckSchema) });

const open = { open: true };
const viewer = { access: 'viewer' } as const;
const TEXT_PLAIN = 'text/plain; charset=utf-8';

/** Health, readiness, metrics and API description: the same on every role's port. */
export function opsRoutes(role: string, ops: OpsApi): Routes {
  return (app) => {
    healthRoutes(app, role, ops);
    readyRoutes(app, ops);
    app.get('/metrics', { config: viewer, schema: { summary: 'Metrics as OpenMetrics text' } }, async (_, reply) =>
      reply.type(ops.metrics.contentType).send(await ops.metrics.text()),
    );
    docsRoutes(app);
  };
}

function healthRoutes(app: App, role: string, ops: OpsApi): void {
  for (const url of ['/health', '/api/health']) {
    const schema = { summary: 'Whether the process is alive', response: { 200: HealthSchema } };
    app.get(url, { config: open, schema }, () => ({
      status: 'ok' as const,
      service: 'mindmesh' as const,
      role,
      version: ops.version,
      uptime_seconds: Math.round(ops.uptimeMs() / 1_000),
    }));
  }
  app.get(
    '/livez',
    { config: open, schema: { summary: 'Whether the process is alive, as text' } },
    async (_, reply) => {
      reply.type(TEXT_PLAIN);
      return 'ok\n';
    },
  );
}

function readyRoutes(app: App, ops: OpsApi): void {
  const schema = { summary: 'Whether the node is ready for work', response: { 200: ReadySchema, 503: ReadySchema } };
  app.get('/ready', { config: open, schema }, async (_, reply) => {
    const checks = [...ops.checks()];
    const ready = isReady(checks);
    reply.code(ready ? 200 : 503);
    return { ready, checks };
  });
  const text = {
    summary: 'Whether the node is ready for work, as text; ?verbose adds one line per check',
    querystring: z.object({ verbose: z.string().optional() }),
  };
  app.get('/readyz', { config: open, schema: text }, async (request, reply) => {
    const checks = ops.checks();
    const lines = request.query.verbose === undefined ? [] : checks.map(formatCheck);
    const ready = isReady(checks);
    reply.code(ready ? 200 : 503).type(TEXT_PLAIN);
    return [...lines, ready ? 'ok' : 'not ready', ''].join('\n');
  });
}

function docsRoutes(app: App): void {
  app.get(
    '/docs/openapi.json',
    { config: viewer, schema: { summary: 'These routes as OpenAPI 3.1' } },
    async (_, reply) => {
      reply.type('application/json');
      return JSON.stringify(app.swagger());
    },
  );
  const page = { summary: 'These routes, as a page or as OpenAPI 3.1' };
  app.get('/docs', { config: viewer, schema: page }, async (request, reply) => {
    const wantsPage = request.headers.accept?.includes('text/html') === true;
    reply.type(wantsPage ? 'text/html; charset=utf-8' : 'application/json');
    reply.header('content-security-policy', "default-src 'none'; style-src 'unsafe-inline'");
    return wantsPage ? renderDocs(app.swagger(), relativeRoot(request.url)) : JSON.stringify(app.swagger());
  });
}

function isReady(checks: readonly ReadinessCheck[]): boolean {
  return checks.every(({ ok }) => ok);
}

/** Formats a check as the Kubernetes `/readyz` does. */
function formatCheck({ name, ok, detail }: ReadinessCheck): string {
  return `${ok ? '[+]' : '[-]'}${name} ${ok ? 'ok' : 'failed'}${detail === undefined ? '' : `: ${detail}`}`;
}
