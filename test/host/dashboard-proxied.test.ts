import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { test } from 'node:test';
import { RunTaskSchema } from '../../protocols/run.ts';
import { ONE_OF_EACH, testMesh } from '../e2e/mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

test('host / dashboard / it is live behind a sign-in proxy that passes on no WebSockets', async (t) => {
  needTool('chromium');
  const nodes = ONE_OF_EACH.filter(({ role }) => role === 'orchestrator');
  const { mesh, end } = await testMesh({ nodes, overrides: { http: { auth: { openLoopbackReads: false } } } });
  t.after(end);
  mesh.startAll();
  await mesh.ready();
  // Like nginx by default, it drops `Upgrade`; like oauth2-proxy, it adds a token of its own.
  const proxy = createServer((incoming, response) => {
    const { upgrade: _, ...passed } = incoming.headers;
    const headers = { ...passed, connection: 'close', authorization: 'Bearer of.the.proxy' };
    const onward = request(`${mesh.url('orchestrator')}${incoming.url}`, { method: incoming.method, headers });
    onward.on('response', (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      pipeline(answer, response, () => answer.destroy());
    });
    incoming.pipe(onward.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close().closeAllConnections());
  const browser = await openBrowser();
  t.after(() => browser.close());

  const client = mesh.client('orchestrator');
  const { pathname, hash } = new URL((await client.signInLink()).url);
  const { page } = await DashboardPage.open(browser, 'about:blank');
  const streamed = page.waitForResponse((answer) => answer.url().endsWith('/v1/live') && answer.ok());
  await page.goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}${pathname}${hash}`);
  await streamed;
  await page.getByText('Nothing has come in yet.').waitFor();
  const spec = { repositoryUrl: 'http://127.0.0.1:1/acme/later', sourceBranch: 'main', githubUser: 'ada' };
  await client.wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
  await page.getByText('acme/later').first().waitFor();
  assert.equal(await page.getByText('The node does not answer').count(), 0);
});
