import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, it } from 'node:test';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import type { OrgsReport } from '../../daemon/commands/dev/orgs-report.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { drawBytes } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';

describe('mindmesh dev --orgs 2', () => {
  let dev: ChildProcess;
  let report: OrgsReport;
  let ended: ReturnType<typeof once>;
  let home: string;
  let launcher: Awaited<ReturnType<typeof releasedDaemon>>;

  before(async () => {
    home = await mkdtemp(join(tmpdir(), 'mindmesh-orgs-test-'));
    // Too long for any socket.
    const TMPDIR = join(home, 't'.repeat(100));
    await mkdir(TMPDIR);
    launcher = await releasedDaemon();
    dev = spawn(launcher.command, [...launcher.args, 'dev', '--orgs', '2', '--json', '--headless', '--ports', 'auto'], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, TMPDIR, XDG_RUNTIME_DIR: home, OPENAI_API_KEY: '', OPENAI_BASE_URL: '' },
    });
    assert.ok(dev.stdout);
    ended = once(dev, 'exit');
    const [line] = await Promise.race([once(createInterface({ input: dev.stdout }), 'line'), ended]);
    assert.equal(typeof line, 'string', `it ended with ${line}`);
    report = JSON.parse(line);
  });
  after(async () => {
    dev.kill('SIGTERM');
    await ended;
    await rm(home, { recursive: true, force: true });
    assert.deepEqual(Object.values(report.sockets).map(dirname).filter(existsSync), []);
  });

  const mindmesh = (...args: readonly string[]) =>
    spawnSync(launcher.command, [...launcher.args, ...args], { encoding: 'utf8', cwd: home });
  const explain = (node: string, id = '') => new OperatorClient(report.sockets[node] ?? '').explain(id);

  it('e2e / two orgs / a general of the other org answers, and the answer is signed', async () => {
    const { settled, tasks } = await explain('orchestrator', report.shown?.answered.event);
    assert.equal(settled?.outcome, 'done');
    const result = tasks.find(({ general }) => general === 'security-general-at-globex')?.result;
    assert.match(result?.answer.summary ?? '', /Security/);
    assert.deepEqual([result?.lentBy?.org, result?.lentBy?.rule], ['globex', 'public-pull-requests']);
    assert.ok(result?.lentBy?.proof);
  });

  it('e2e / two orgs / the other org sees a stranger’s event of no repository, and the rule that accepted it', async () => {
    const view = await explain('globex-orchestrator', report.shown?.answered.atGlobex);
    assert.deepEqual([view.askedBy?.org, view.askedBy?.rule], ['acme', 'security-of-pull-requests']);
    assert.deepEqual([view.repository, view.trust], ['', 'stranger']);
    assert.deepEqual(
      view.tasks.map(({ slot, state }) => [slot, state]),
      [['security-general', 'done']],
    );
  });

  it('e2e / two orgs / both can prove who signed what, also from a backup', async () => {
    const verify = (node: string, event = '') => new OperatorClient(report.sockets[node] ?? '').auditVerify({ event });
    const atAcme = await verify('orchestrator', report.shown?.answered.event);
    const atGlobex = await verify('globex-orchestrator', report.shown?.answered.atGlobex);
    assert.deepEqual([atAcme.holds, atGlobex.holds], [true, true]);
    const [answer] = atAcme.parts.filter(({ what }) => what === 'answer');
    const [request] = atGlobex.parts.filter(({ what }) => what === 'request');
    assert.deepEqual([answer?.signer.org, request?.signer.org], ['globex', 'acme']);
    const backup = join(home, 'acme.gz');
    assert.equal(mindmesh('backup', backup, '--socket', report.sockets.orchestrator ?? '').status, 0);
    const config = join(report.dir, 'acme', 'orchestrator', 'mindmesh.yaml');
    const offline = mindmesh('audit', 'verify', '--backup', backup, '--config', config);
    assert.deepEqual([offline.stderr, offline.status], ['', 0]);
    assert.match(offline.stdout, /1 × answer of globex .* of globex +yes/);
    const unknown = mindmesh('audit', 'verify', '--backup', backup);
    assert.equal(unknown.status, 1);
    assert.match(unknown.stdout, /NO: the org globex is unknown to this node/);
  });

  it('e2e / two orgs / what acme sent is read with a role, and lies in no file of globex', async () => {
    const mark = drawBytes('title', 24).toString('base64url');
    const [{ payload } = assert.fail('no sample')] = exampleWebhooks().filter(({ event }) => event === 'pull_request');
    const { pull_request: pull, repository, ...rest } = Object(payload);
    const opened = {
      ...rest,
      action: 'opened',
      repository: { ...repository, private: false },
      // Another commit, because each is reviewed once.
      pull_request: { ...pull, title: mark, head: { ...pull.head, sha: drawBytes('head', 20).toString('hex') } },
    };
    const { url, secret } = report.aggregator;
    const { delivery } = await postWebhook(url, secret, { event: 'pull_request', payload: opened });
    const answered = async () =>
      (await explain('orchestrator', delivery)).tasks.find(({ result }) => result?.lentBy !== undefined)?.result
        ?.lentBy;
    const lentBy = await waitFor('the answer', answered);
    const id = `org-acme:${lentBy.task}`;
    const shown = mindmesh('explain', id, '--socket', report.sockets['globex-orchestrator'] ?? '');
    assert.match(shown.stdout, new RegExp(mark));
    assert.equal((await explain('globex-orchestrator', id)).title, '');
    const told = mindmesh('audit', '--socket', report.sockets['globex-orchestrator'] ?? '');
    assert.match(told.stdout, /read-partner-text/);
    // With `-e`, because the mark may begin with a dash.
    const search = (org: string) => spawnSync('grep', ['-rl', '-e', mark, join(report.dir, org)], { encoding: 'utf8' });
    const found = await waitFor('a search during which no file is removed', () => {
      const searched = search('globex');
      return searched.stdout === '' && searched.stderr.includes('No such file') ? undefined : searched;
    });
    assert.deepEqual([found.stdout, found.stderr, found.status], ['', '', 1]);
    assert.notEqual(search('acme').stdout, '');
  });

  it('e2e / two orgs / a refused event ends with the reason, and never arrives at the other org', async () => {
    const { tasks, settled } = await explain('orchestrator', report.shown?.refused.event);
    assert.equal(settled?.outcome, 'dead');
    assert.match(tasks[0]?.dead ?? '', /globex rejected the task: no rule accepts pr_closed of acme/);
    const events = await new OperatorClient(report.sockets['globex-orchestrator'] ?? '').events({});
    assert.ok(events.some(({ eventId }) => eventId === report.shown?.answered.atGlobex));
    assert.ok(events.every(({ kind }) => kind === 'pr_created'));
  });
});
