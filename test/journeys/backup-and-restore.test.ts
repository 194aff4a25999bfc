import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventLine, StatusView } from '../../protocols/api/operator.ts';
import { DEFECT, finding, LOGIN } from '../e2e/review-command/rig.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { startEnterprise } from '../support/init-rig.ts';
import { fillIn, readExamples } from './manual.ts';
import { awaitReview, connect, listConcerns, startInit, startModel, viewPull } from './services.ts';
import { type Running, Terminal } from './terminal.ts';

const [INIT, VALIDATE = ''] = readExamples('docs/running.md', '## Start').commands;
const [BACKUP, RESTORE] = readExamples('docs/running.md', '## Back up and restore').commands;

test('journey / a node is backed up, loses its disk and is restored', async (t) => {
  const terminal = await Terminal.open(t);
  const posts: string[] = [];
  const { lab, target } = await startEnterprise(t, {
    observe: ({ login, method, path }) => login === APP.login && method === 'POST' && posts.push(path),
  });
  const alice = lab.as('alice');
  let modelMayAnswer: Promise<void> = Promise.resolve();
  const prompts = await startModel(t, terminal, (asked) => modelMayAnswer.then(() => finding(DEFECT)(asked)));
  const open = async (branch: string) => {
    await alice.push({ branch, files: { 'src/login.ts': `${LOGIN}export const name = '${branch}';\n` } });
    return alice.openPull({ head: branch, title: `Add the login ${branch}` });
  };

  const address = `http://127.0.0.1:${terminal.ports.aggregator}`;
  terminal.write('mindmesh.yaml', 'github: { throttle: false }\n');
  const init = await startInit(terminal, fillIn(INIT, { 'acme/app': target, 'https://hooks.example.com': address }));
  assert.equal(await init.ended, 0, init.printed());
  await terminal.type(VALIDATE);
  const node = await terminal.run();
  const before = await terminal.json<StatusView>('mindmesh status');
  const old = await open('old');
  const ofOld = await awaitReview(terminal, alice, old);

  // This review is open in the backup, and is published after it.
  const backedUp = Promise.withResolvers<void>();
  modelMayAnswer = backedUp.promise;
  const known = prompts.length;
  const late = await open('late');
  await terminal.until('the model to be asked', () => prompts.length > known);
  const events = await terminal.json<EventLine[]>('mindmesh events');
  await terminal.type(fillIn(BACKUP, { '/var/backups/': '' }));
  backedUp.resolve();
  const ofLate = await awaitReview(terminal, alice, late);
  assert.deepEqual([ofLate.comments.length, ofLate.remarks], [1, ['src/login.ts:2']]);

  await node.kill('SIGKILL');
  await terminal.type('rm -r .mindmesh');
  await terminal.type(fillIn(RESTORE, { '/var/backups/': '', '/var/lib/mindmesh': '.mindmesh' }));
  posts.length = 0;
  await terminal.run();

  const after = await terminal.json<StatusView>('mindmesh status');
  assert.equal(after.peer, before.peer);
  assert.notEqual(after.log.epoch, before.log.epoch);
  const restored = (await terminal.json<EventLine[]>('mindmesh events')).map(({ eventId }) => eventId);
  assert.deepEqual(
    events.filter(({ eventId }) => !restored.includes(eventId)),
    [],
  );
  await awaitReview(terminal, alice, late);
  const ofNew = await awaitReview(terminal, alice, await open('new'));
  assert.deepEqual([ofNew.comments.length, ofNew.remarks], [1, ['src/login.ts:2']]);
  assert.deepEqual([await viewPull(alice, old), await viewPull(alice, late)], [ofOld, ofLate]);
  // A copy that is removed again has still notified people.
  assert.deepEqual(
    posts.filter((path) => new RegExp(`/(issues|pulls)/(${old}|${late})/`).test(path)),
    [],
  );
  assert.deepEqual(await listConcerns(terminal), []);
});

const WAITING = 'waiting for a backup to be restored';

/** Starts a node with `node.awaitRestore`, and returns when it waits. */
async function startWaiting(terminal: Terminal): Promise<Running> {
  terminal.write('mindmesh.yaml', 'node: { awaitRestore: true }\n');
  const node = terminal.start('exec mindmesh run');
  await terminal.until('the node to wait', () => node.printed().includes(WAITING));
  return node;
}

test('journey / a node that awaits a restore does nothing until it has the whole backup', async (t) => {
  const terminal = await Terminal.open(t);
  const readPeer = async () => (await terminal.until('the node to start', () => connect(terminal).status())).peer;
  const lost = await terminal.run();
  const peer = await readPeer();
  await terminal.type('mindmesh backup - --with-keys > backup.gz');
  await lost.kill('SIGKILL');
  await terminal.type('rm -r .mindmesh');

  assert.equal(await (await startWaiting(terminal)).kill('SIGTERM'), 0);
  const node = await startWaiting(terminal);
  assert.match(await terminal.type('head -c -20 backup.gz | mindmesh restore -', 1), /is damaged/);
  await assert.rejects(fetch(`http://127.0.0.1:${terminal.ports.aggregator}/health`));
  await terminal.type('mindmesh restore - < backup.gz');
  assert.equal(await readPeer(), peer);

  await node.kill('SIGTERM');
  assert.ok(!(await terminal.run()).printed().includes(WAITING));
});

test('journey / a node that awaits a restore starts empty when the setting is removed', async (t) => {
  const terminal = await Terminal.open(t);
  await startWaiting(terminal);
  await terminal.type('rm mindmesh.yaml');
  assert.deepEqual(await terminal.until('the node to start', () => connect(terminal).events({})), []);
});
