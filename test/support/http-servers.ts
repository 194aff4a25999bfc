import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { Metrics } from '../../daemon/adapters/runtime/metrics.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import type { Routes } from '../../daemon/web/http/app.ts';
import {
  type Authenticate,
  type BearerOptions,
  createBearerAuth,
  createSocketAuth,
} from '../../daemon/web/http/auth/auth.ts';
import type { Address } from '../../daemon/web/http/listen.ts';
import { opsRoutes, type ReadinessCheck } from '../../daemon/web/http/routes/ops.ts';
import { HttpServer } from '../../daemon/web/http/server.ts';
import { maskSecrets, type Redact } from '../../roles/text/secrets/redact.ts';
import { loggedRuntime } from './http.ts';

export const TOKEN = 'a-token-for-tests';
export const BEARER = { authorization: `Bearer ${TOKEN}` };

export interface ServeOptions {
  readonly routes?: readonly Routes[];
  readonly openLoopbackReads?: boolean;
  readonly tokens?: BearerOptions['tokens'];
  readonly cookie?: string;
  /** Default: by token, or by socket. */
  readonly authenticate?: Authenticate;
  readonly checks?: () => readonly ReadinessCheck[];
  readonly address?: Address;
  readonly redact?: Redact;
}

/** Starts a role's server as the daemon does, on a free port or on a socket. */
export async function serveRoutes(t: TestContext, options: ServeOptions = {}) {
  const { runtime, lines } = loggedRuntime();
  const meter = new Metrics();
  const ops = { version: '1.2.3', uptimeMs: () => 1_499, checks: options.checks ?? (() => []), metrics: meter };
  const address = options.address ?? { host: '127.0.0.1', port: 0 };
  const token = new Secret(TOKEN, 'test');
  const server = new HttpServer(
    { surface: 'test', address, version: '1.2.3', limits: { graceMs: 200 } },
    {
      routes: [opsRoutes('orchestrator', ops), ...(options.routes ?? [])],
      authenticate:
        options.authenticate ??
        ('path' in address
          ? createSocketAuth()
          : createBearerAuth({
              token,
              openLoopbackReads: options.openLoopbackReads ?? false,
              ...(options.tokens && { tokens: options.tokens }),
              cookie: options.cookie,
            })),
      log: runtime.log,
      meter,
      redact: options.redact ?? maskSecrets,
    },
  );
  await server.start();
  t.after(() => server.stop());
  return { server, url: server.url ?? assert.fail('no address'), meter, lines };
}
