import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import type { Page } from 'playwright-core';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { ONE_OF_EACH, testMesh } from '../e2e/mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { startNginx } from '../support/nginx.ts';
import { needTool } from './need.ts';

/** Unlike localhost, it gets no `Sec-Fetch-Site` without TLS. The browser resolves it to 127.0.0.1. */
const HOST = 'mesh.test';

const WEBSOCKETS = `proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;`;
const AS_IN_THE_MANUAL = `${WEBSOCKETS} proxy_set_header Host $http_host; proxy_set_header X-Forwarded-For $remote_addr;`;
const SIGNED_IN = `proxy_set_header Authorization "Bearer of.the.proxy"; proxy_set_header X-Forwarded-User operator;`;

const SITES = [
  { id: 'proxy_pass alone', prefix: '', more: '', isTls: false },
  { id: 'below a path, as in the manual', prefix: '/tools/ui/mesh', more: AS_IN_THE_MANUAL, isTls: false },
  { id: 'a sign-in proxy with TLS that rewrites Host', prefix: '/mesh', more: SIGNED_IN, isTls: true },
];

test('host / dashboard / behind nginx', async (t) => {
  needTool('chromium');
  // The node answers reads from loopback without a token, which is where nginx calls from.
  const nodes = ONE_OF_EACH.filter(({ role }) => role === 'orchestrator');
  const { mesh, end } = await testMesh({ nodes, overrides: { http: { auth: { openLoopbackReads: true } } } });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const browser = await openBrowser([`--host-resolver-rules=MAP ${HOST} 127.0.0.1`, '--no-proxy-server']);
  t.after(() => browser.close());
  const client = mesh.client('orchestrator');

  const proxy = (own: TestContext, prefix: string, more = '', isTls = false) => {
    const location = `location ${prefix}/ { proxy_pass ${mesh.url('orchestrator')}/; ${more} }`;
    return startNginx(own, { directives: prefix === '' ? location : `${location} location / { return 404; }`, isTls });
  };
  const signIn = async (own: TestContext, root: string): Promise<Page> => {
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    own.after(() => context.close());
    const page = await context.newPage();
    await page.goto(`${root}/${new URL((await client.signInLink()).url).hash}`);
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
    return page;
  };

  for (const [at, { id, prefix, more, isTls }] of SITES.entries()) {
    await t.test(`${id}: a person signs in, sees events live, acts and signs out`, async (own) => {
      const root = `${isTls ? 'https' : 'http'}://${HOST}:${await proxy(own, prefix, more, isTls)}${prefix}`;
      const page = await signIn(own, root);
      const [cookie] = await page.context().cookies();
      assert.deepEqual([cookie?.path, cookie?.secure], [prefix || '/', isTls]);

      for (const name of ['Results', 'Events']) await page.getByRole('link', { name, exact: true }).click();
      await page
        .getByText(at === 0 ? 'No events yet.' : 'acme/site0')
        .first()
        .waitFor();
      const spec = { repositoryUrl: `http://127.0.0.1:1/acme/site${at}`, sourceBranch: 'main', githubUser: 'ada' };
      await client.wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
      await page
        .getByRole('link')
        .filter({ hasText: `acme/site${at}` })
        .first()
        .click();
      assert.equal(await page.getByText('The node is unreachable').count(), 0);
      assert.ok(page.url().startsWith(`${root}/ui/events/`), page.url());
      await page.reload();
      await page.getByRole('button', { name: 'Replay' }).waitFor();

      await page.getByRole('link', { name: 'API', exact: true }).click();
      await page.getByRole('link', { name: 'OpenAPI 3.1' }).click();
      await page.getByText('"openapi"').waitFor();

      await page.goto(`${root}/ui`);
      await page.getByRole('button', { name: 'Sign out' }).click();
      await page.getByRole('button', { name: 'Sign in' }).waitFor();
      assert.deepEqual(await page.context().cookies(), []);
    });
  }

  await t.test('a page at another port of the host cannot use the cookie', async (own) => {
    const root = `http://${HOST}:${await proxy(own, '')}`;
    const page = await signIn(own, root);
    const other = await startNginx(own, { directives: 'default_type text/html; return 200 "<p>other</p>";' });
    await page.goto(`http://${HOST}:${other}/`);
    const signOut = `fetch('${root}/v1/session', { method: 'DELETE', credentials: 'include', headers: { 'x-mindmesh-page': '1' } })`;
    await assert.rejects(page.evaluate(signOut), /Failed to fetch/);
    // Without CORS the browser sends the cookie, but drops the header.
    const answered = page.waitForResponse(`${root}/v1/session/link`);
    await page.evaluate(
      `fetch('${root}/v1/session/link', { method: 'POST', mode: 'no-cors', credentials: 'include', headers: { 'x-mindmesh-page': '1' } }).catch(() => {})`,
    );
    assert.equal((await answered).status(), 401);
    await page.goto(root);
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
  });

  await t.test('an agent uses /mcp below a path, and nobody reads without a token', async (own) => {
    const root = `http://127.0.0.1:${await proxy(own, '/mesh')}/mesh`;
    assert.equal((await fetch(`${mesh.url('orchestrator')}/v1/peers`)).status, 200);
    assert.equal((await fetch(`${root}/v1/peers`)).status, 401);
    const agent = new Client({ name: 'pm-agent', version: '1.0.0' });
    const requestInit = { headers: { authorization: `Bearer ${mesh.token}` } };
    await agent.connect(new StreamableHTTPClientTransport(new URL(`${root}/mcp`), { requestInit }));
    own.after(() => agent.close());
    assert.match(JSON.stringify(await agent.callTool({ name: 'peers', arguments: {} })), /orchestrator/);
  });
});
