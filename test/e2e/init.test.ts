import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { pickPort } from '../../daemon/dev/ports.ts';
import { startEnterprise, submitManifest, waitForText } from '../support/init-rig.ts';
import { LOGIN, startRig } from './review-command/rig.ts';

const LISTEN =
  '--host 127.0.0.1 --mesh-host 127.0.0.1 --mesh-port 0 --orchestrator-port 0 --general-port 0 --dashboard-port 0';

/** The whole way of a new user: `init`, a browser, `run`, a pull request. */
async function reachFirstReview(t: TestContext, options: string): Promise<void> {
  const stops: (() => Promise<unknown>)[] = [];
  t.after(() => Promise.all(stops.map((stop) => stop())));
  const { lab, github, target } = await startEnterprise(t);
  const { daemon, root, env, bare, git } = await startRig(t);
  const mindmesh = (line: string, variables: Readonly<Record<string, string>>) => {
    const child = spawn(daemon.command, [...daemon.args, ...line.split(' ')], { cwd: root, env: variables });
    const ended = once(child, 'close');
    stops.push(async () => child.kill('SIGKILL') && ended);
    let text = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk) => (text += chunk));
    return { printed: () => text, ended };
  };

  const init = mindmesh(`init ${target} --timeout 3m ${LISTEN} ${options}`, env);
  assert.equal(await (await fetch(await submitManifest(init.printed))).text(), 'Installed');
  await waitForText(init.printed, /Start the node in another terminal: mindmesh run\n/);
  // That terminal has no key of a model.
  const node = mindmesh('run', bare);
  await waitForText(() => init.printed() + node.printed(), /Open a pull request in acme\/app/);
  if (github.app.hook === undefined) await waitForText(node.printed, /polling begins/);
  const alice = lab.as('alice');
  await alice.push({ branch: 'login', files: { 'src/login.ts': LOGIN } });
  await alice.openPull({ head: 'login', title: 'Add a login', body: '' });

  assert.deepEqual(await init.ended, [0, null], init.printed() + node.printed());
  assert.match(init.printed(), /✓ acme\/app#1 is answered: http/);
  const remarks = await alice.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', { pull_number: 1 });
  assert.deepEqual(
    remarks.map(({ path, line }) => [path, line]),
    [['src/login.ts', 2]],
  );
  assert.deepEqual(github.refused, []);
  assert.doesNotMatch(git('status', '--porcelain'), /secrets|\.mindmesh\//);
  assert.ok(!init.printed().includes(env.OPENAI_API_KEY));

  const again = mindmesh('init --timeout 1m', bare);
  assert.deepEqual(await again.ended, [0, null], again.printed());
  assert.match(again.printed(), /Nothing has changed.*is answered/s);
  const changed = mindmesh('init --effects comments,reviews', bare);
  await changed.ended;
  assert.match(changed.printed(), /○ Restart the node, whose effects.checks is outdated/);
}

test('e2e / init / two commands lead to a posted review, with a webhook', { timeout: 300_000 }, async (t) => {
  const port = await pickPort();
  await reachFirstReview(t, `--aggregator-port ${port} --webhook-url http://127.0.0.1:${port}`);
});

test('e2e / init / two commands lead to a posted review, without an address', { timeout: 300_000 }, (t) =>
  reachFirstReview(t, '--aggregator-port 0 --poll-interval 1s'),
);
