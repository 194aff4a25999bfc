import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { Metrics } from '../../../daemon/adapters/runtime/metrics.ts';
import { createApp, type Routes } from '../../../daemon/web/http/app.ts';
import { enrolmentRoutes } from '../../../daemon/web/http/routes/enrolment.ts';
import { mcpRoutes } from '../../../daemon/web/http/routes/mcp.ts';
import { opsRoutes } from '../../../daemon/web/http/routes/ops.ts';
import { pageRoutes } from '../../../daemon/web/http/routes/page.ts';
import { signInRoutes } from '../../../daemon/web/http/routes/sign-in.ts';
import { describeWebhook } from '../../../daemon/web/http/webhooks/description.ts';
import { SOURCES } from '../../../protocols/names.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { loggedRuntime } from '../../support/http.ts';
import { ROOT, read } from './pages.ts';

const fail = (): never => assert.fail('no request is sent');
const { runtime } = loggedRuntime();
const meter = new Metrics();
const signIns = { createCode: fail, redeem: fail };

/** By the file that declares them. */
const GROUPS: Readonly<Record<string, Routes>> = {
  'daemon/web/http/routes/enrolment.ts': enrolmentRoutes(fail),
  'daemon/web/http/routes/mcp.ts': mcpRoutes({ mcp: fail }),
  'daemon/web/http/routes/ops.ts': opsRoutes('general', { version: '1', uptimeMs: fail, checks: fail, metrics: meter }),
  'daemon/web/http/routes/page.ts': pageRoutes('unread'),
  'daemon/web/http/routes/sign-in.ts': signInRoutes({
    cookie: 'unread',
    signIns,
    tokens: { signOut: fail },
    resolveToken: fail,
    page: fail,
  }),
  'daemon/web/http/webhooks/description.ts': (app) => {
    for (const source of SOURCES) describeWebhook(app, `/webhook/${source}`, source);
    describeWebhook(app, '/api/webhooks', 'github');
  },
};

async function listOpenRoutes(): Promise<string[]> {
  const parts = {
    routes: Object.values(GROUPS),
    authenticate: fail,
    log: runtime.log,
    meter,
    createServer,
    redact: maskSecrets,
  };
  const app = createApp({ surface: 'test', version: '1' }, parts);
  const routes = new Set<string>();
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.open !== true) return;
    for (const each of [method].flat()) if (each !== 'HEAD') routes.add(`${each} ${url}`);
  });
  await app.ready();
  await app.close();
  return [...routes];
}

test('docs / open routes / this test knows every file that declares one', () => {
  const files = globSync('daemon/**/*.ts', { cwd: ROOT }).filter((file) => /\bopen: true\b/.test(read(file)));
  assert.deepEqual(files.map((file) => file.replaceAll('\\', '/')).sort(), Object.keys(GROUPS));
});

test('docs / open routes / the page on security lists them, and no other', async () => {
  const [table = ''] = /(?<=## Routes without a token\n.*?)^\|.*?\n\n/ms.exec(read('docs/security.md')) ?? [];
  const listed = table.match(/(?<=`)[A-Z]+ \/\S*(?=`)/g) ?? [];
  assert.deepEqual(listed.toSorted(), (await listOpenRoutes()).sort());
});
