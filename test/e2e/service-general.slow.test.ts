import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import type { ServiceRequest } from '../../protocols/api/service.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { NODE, settledStory, testNode } from './mesh.ts';
import { LOGIN, startRig } from './review-command/rig.ts';

const TOKEN = 'token-of-the-service-8c1f';
const DAILY = 'when:\n  schedule: 0 9 * * *';
const JUDGED = { name: 'judged', title: 'Judged', specialisations: ['style'], looksAt: ['Style'] };
const define = (settings: string, endpoint = 'lint') => `---\n${settings}\nendpoint: ${endpoint}\n---\nBe strict.\n`;

async function listen(server: Server, port = 0): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function close(server: Server): Promise<void> {
  if (!server.listening) return;
  server.close().closeAllConnections();
  await once(server, 'close');
}

describe('a node without a model, whose general is a service', () => {
  let mesh: DevMesh;
  let dir: string;
  let port: number;
  let end: (() => Promise<void>) | undefined;
  let spans = '';
  const service = createServer(async (request, response) => {
    const { files = [] } = (await json(request)) as ServiceRequest;
    const findings = files.map(({ path }) => ({ severity: 'high', title: 'Use ===', where: path, line: 2 }));
    response.statusCode = request.headers.authorization === `Bearer ${TOKEN}` ? 200 : 401;
    response.end(JSON.stringify({ analysis: 'Linted.', findings }));
  });
  const collector = createServer(async (request, response) => {
    spans += await text(request);
    response.end();
  });

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-service-'));
    port = await listen(service);
    await write({ token: TOKEN, 'generals/lint.md': define('when: issue') });
    ({ mesh, end } = await testNode({
      generals: ['general-purpose'],
      env: { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${await listen(collector)}` },
      overrides: {
        node: { generalsDir: join(dir, 'generals') },
        routing: { defaults: false },
        definitions: { from: ['orchestrators'] },
        endpoints: [
          {
            name: 'lint',
            url: `http://127.0.0.1:${port}`,
            token: { file: join(dir, 'token') },
            generals: ['lint', 'style', 'upgrade', 'judged'],
          },
        ],
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await end?.();
    await Promise.all([close(service), close(collector)]);
    await rm(dir, { recursive: true, force: true });
  });

  async function write(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [path, content] of Object.entries(files)) {
      await mkdir(dirname(join(dir, path)), { recursive: true });
      await writeFile(join(dir, path), content, { mode: 0o600 });
    }
  }

  const config = () => nodeFilePaths(mesh.node(NODE).dir).config;

  /** Returns the exit code and all output. */
  async function cli(line: string): Promise<string> {
    const terminal = fakeTerminal({ cwd: dir });
    const code = await runCli([...line.split(' '), '--config', config()], terminal);
    return `exit ${code}\n${terminal.out()}${terminal.err()}`;
  }

  async function openIssue(number: number): Promise<string> {
    const issue = {
      number,
      title: 'Charged twice',
      body: 'Please refund.',
      user: { login: 'ann' },
      author_association: 'MEMBER',
    };
    const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' }, sender: issue.user };
    return (await postWebhook(mesh.url(NODE), mesh.secret, { event: 'issues', payload })).delivery;
  }

  const readMetrics = async () => (await fetch(`${(await mesh.status(NODE)).http.general}/metrics`)).text();
  const listProblems = async () =>
    (await mesh.status(NODE)).concerns.filter(({ about }) => ['endpoint', 'model'].includes(about));

  it('e2e / service general / answers an event, and every view names the service instead of a model', async () => {
    const delivery = await openIssue(1);
    await settledStory(mesh, delivery, 60_000);
    const story = await cli(`explain ${buildEventId('github', delivery)} -o wide`);
    assert.match(story, /answered by the service lint in [\d.]+ ?m?s$/m);
    assert.doesNotMatch(/^lint done.*?\n\n/ms.exec(story)?.[0] ?? assert.fail(story), /model|tokens/);
    assert.match(await cli('generals'), /^lint +test +active +\S+ +1\/1 +lint\b/m);
    assert.match(await cli('doctor'), /service lint +ok +accepts connections/);
    assert.deepEqual(await listProblems(), []);
    assert.equal((await mesh.client(NODE).automations())[0]?.service, 'lint');
    const metrics = await readMetrics();
    assert.match(metrics, /^mindmesh_endpoint_outage_seconds\{.*endpoint="lint".*\} 0$/m);
    assert.match(metrics, /^mindmesh_endpoint_calls_total\{.*outcome="answered".*\} 1$/m);
    await waitFor('the span of the call', () => spans.includes('invoke_agent lint'), 30_000);
  });

  it('e2e / service general / can be asked and tried', async () => {
    assert.match(await cli('ask --general lint why'), /^exit 0.*Linted\./s);
    await write({ 'draft/style.md': define(DAILY), 'draft/other.md': define(DAILY) });
    assert.match(await cli('generals try draft/style.md'), /^exit 0.*Answered by the service lint/s);
    assert.match(await cli('generals try draft/other.md'), /^exit [1-9].*no endpoint lint for the general/s);
  });

  it('e2e / service general / apply names a missing endpoint, and no digest for a waiver', async () => {
    await write({
      'set/upgrade.md': define('when: manual\noutput: pull-request'),
      'set/lost.md': define('when: issue', 'nowhere'),
    });
    const plan = await cli('apply set --dry-run');
    assert.match(plan, /no node would run the general lost.*`endpoints`/s);
    assert.doesNotMatch(plan, /digest|has a model/);
  });

  it('e2e / service general / config reports a file without its endpoint, and never shows the token', async () => {
    assert.doesNotMatch(await cli('config validate'), /cannot run/);
    await write({ 'generals/other.md': define('when: issue') });
    assert.match(await cli('config validate'), /^exit 0.*other\.md cannot run here.*other among its `generals`/s);
    await rm(join(dir, 'generals/other.md'));
    const view = await cli('config view -o json');
    assert.ok(view.includes(`127.0.0.1:${port}`) && !view.includes(TOKEN));
  });

  it('e2e / service general / review and eval call the service, and fail while it is down', async (t) => {
    const rig = await startRig(t);
    rig.commit({ 'README.md': 'A shop.\n' });
    rig.write({ 'login.ts': LOGIN });
    const cases = Array.from({ length: 10 }, (_, i) => ({
      id: `case-${i}`,
      because: 'It always lints.',
      event: { kind: 'issue_opened' },
      expect: { mentions: ['linted'] },
    }));
    await write({
      'review/style.md': define('when: pull_request'),
      // Only a general with a directory has cases.
      'generals/judged/manifest.json': JSON.stringify({ ...JUDGED, endpoint: 'lint' }),
      'generals/judged/eval.json': JSON.stringify({ pass: { offlineRules: 0, model: 1 }, cases }),
    });
    const review = async (...flags: string[]) => {
      const { code, out, err } = await rig.review(['--general', join(dir, 'review/style.md'), ...flags], {
        env: rig.bare,
      });
      assert.doesNotMatch(out + err, /model|API_KEY/);
      return `exit ${code}\n${out}`;
    };
    assert.match(await review('--config', config()), /Use ===\s+login\.ts:2/);
    // With a model, too, only the service is asked.
    await rig.review(['--general', join(dir, 'review/style.md'), '--config', config()]);
    assert.deepEqual(rig.asked, []);
    assert.match(await review(), /^exit 6.*no endpoint lint.*--config FILE/s);
    assert.match(await cli('generals eval judged'), /^exit 0.*10 of 10 .*service lint/s);
    await close(service);
    assert.match(await review('--config', config()), /^exit 6.*service lint is unavailable.*run the command again/s);
    assert.match(await cli('generals eval judged'), /^exit 1.*0 of 10.*service lint is unavailable/s);
  });

  it('e2e / service general / an outage is one problem, and its tasks wait until the service is back', async () => {
    await close(service);
    await waitFor(
      'the outage',
      async () => (await mesh.client(NODE).generals()).some(({ status }) => status === 'inactive'),
      30_000,
    );
    const delivery = await openIssue(2);
    await waitFor('the task to wait', async () => /waiting for the service lint/.test(await cli('tasks')));
    assert.match(await cli(`explain ${buildEventId('github', delivery)}`), /waiting for the service lint, next retry/);
    assert.match(await cli('generals'), /^lint +test +inactive +\S+ +0\/1 .*waiting for the service lint/ms);
    assert.deepEqual(
      (await listProblems()).map(({ id }) => id),
      ['endpoints/endpoint/lint'],
    );
    assert.match(await cli('ask why --general lint --wait 5s'), /^exit 6.*Waiting for the service lint/s);
    assert.equal((await cli('doctor')).match(/service lint is unavailable/g)?.length, 1);
    assert.match(await readMetrics(), /^mindmesh_endpoint_outage_seconds\{.*endpoint="lint".*\} (?!0$)\d/m);

    await listen(service, port);
    assert.equal(
      (await settledStory(mesh, delivery, 60_000)).tasks.find(({ slot }) => slot === 'lint')?.result?.endpoint,
      'lint',
    );
    assert.deepEqual(await listProblems(), []);
  });
});
