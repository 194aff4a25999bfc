import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import type { DevReport } from '../../daemon/commands/dev/report.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';

test('e2e / dev / reads GitHub with GITHUB_TOKEN, takes a configuration, and writes nothing', async () => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  const cwd = await mkdtemp(join(tmpdir(), 'mindmesh-dev-test-'));
  const settings = {
    node: { org: 'acme' },
    github: { baseUrl: lab.url, throttle: false },
    routing: { defaults: false },
    routes: [{ match: { kind: 'pr_created' }, generals: ['code-review'] }],
    effects: { comments: 'on', checks: 'on' },
  };
  await writeFile(join(cwd, 'mine.yaml'), JSON.stringify(settings));
  const { command, args } = await releasedDaemon();
  const { token } = ACCOUNTS['mesh-bot'];
  const dev = spawn(command, [...args, 'dev', '--json', '--no-sample', '--ports', 'auto', '--config', 'mine.yaml'], {
    cwd,
    env: { ...process.env, XDG_RUNTIME_DIR: cwd, OPENAI_API_KEY: '', OPENAI_BASE_URL: '', GITHUB_TOKEN: token },
  });
  const [ended, notes] = [once(dev, 'exit'), text(dev.stderr)];
  try {
    const failed = ended.then(async () => assert.fail(await notes));
    const [line] = await Promise.race([once(createInterface({ input: dev.stdout }), 'line'), failed]);
    const { aggregator, sockets }: DevReport = JSON.parse(line);
    lab.hook({ url: `${aggregator.url}/webhook/github`, secret: aggregator.secret });
    const alice = lab.as('alice');
    const ref = await alice.push({ branch: 'tls', files: { 'a.ts': 'new Agent({ rejectUnauthorized: false });\n' } });
    const number = await alice.openPull({ head: 'tls', title: 'Speak to the server', body: 'It does.' });
    const client = new OperatorClient(sockets.orchestrator ?? '');
    const { tasks } = await waitFor('the review', async () => {
      const opened = (await client.events({})).find(({ kind }) => kind === 'pr_created');
      const story = opened && (await client.explain(opened.eventId));
      return story?.settled && story;
    });
    assert.ok(
      tasks[0]?.result?.answer.findings.some(({ where }) => where === 'a.ts'),
      JSON.stringify(tasks),
    );
    assert.deepEqual(await alice.all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref }), []);
    const comments = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    assert.deepEqual(await alice.all(comments, { issue_number: number }), []);
  } finally {
    dev.kill('SIGTERM');
    await ended;
    await Promise.all([lab.stop(), rm(cwd, { recursive: true, force: true })]);
  }
  assert.match(
    await notes,
    /the dev mesh ignores these keys: node\.org, effects\n.* with \$GITHUB_TOKEN, but never write to it\n/,
  );
});
