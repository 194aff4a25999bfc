import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { TokenStore } from '../../daemon/web/http/auth/token-store.ts';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import type { AuditCursor } from '../../protocols/api/audit.ts';
import { MeshError } from '../../protocols/errors.ts';
import { actionRecord } from '../fakes/agent-records.ts';
import { AT } from '../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../fakes/replica-node.ts';
import { serveRoutes } from '../support/http-servers.ts';
import { listsOf } from '../support/served-lists.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { temporaryFolder } from '../unit/daemon/commands/cli/operator-server.ts';

const logOf = ({ peer, replica }: ReplicaNode) => ({ origin: peer, epoch: replica.epoch });
const idsOf = (...numbers: number[]) => numbers.map((number) => `act-${number}`);

async function act(node: ReplicaNode, ...numbers: number[]): Promise<void> {
  for (const number of numbers) await node.replica.append(actionRecord(number));
}

/** Drops all that the node's own log has so far. */
async function cut(node: ReplicaNode): Promise<void> {
  const head = await node.disk.headAt(logOf(node), node.replica.lengthOf(logOf(node)));
  assert.ok(head);
  await node.replica.floors.cut(head, () => []);
}

async function feedOf(node: ReplicaNode, cursor?: AuditCursor, filter = {}) {
  const feed = await listsOf(node).auditFeed({ since: 0, ...(cursor && { cursor }), ...filter });
  return { ...feed, ids: feed.lines.map(({ id }) => id) };
}

test('audit feed / has the lines of the audit, each once, also those that arrive late or after a restart', async () => {
  const [node, far] = [await startedNode('a'), await startedNode('b')];
  await act(far, 1);
  await act(node, 2, 3);
  await node.replica.append(actionRecord(2, { at: AT + 99 }));
  const first = await feedOf(node);
  assert.deepEqual(first.lines, (await listsOf(node).audit({ limit: 100, since: 0 })).items);
  assert.deepEqual(first.ids, idsOf(2, 3));

  const again = await startedNode('a', { disk: node.disk.crash(), runtime: node.runtime });
  const batch = await far.replica.readBatch(logOf(far), 0);
  assert.ok(batch);
  await again.replica.apply(batch, far.peer);
  await act(again, 4);
  const second = await feedOf(again, first.cursor);
  assert.deepEqual([second.ids, second.missed], [idsOf(1, 4), 0]);
  assert.deepEqual((await feedOf(again, second.cursor)).ids, []);
});

test('audit feed / filters by subject, general and the time of its first request', async () => {
  const node = await startedNode('a');
  await act(node, 1);
  const { cursor, ids } = await feedOf(node, undefined, { since: AT + 3 });
  await act(node, 2, 3);
  await node.replica.append(actionRecord(4, { conversationId: 'acme/app#9' }));
  assert.deepEqual([ids, (await feedOf(node, cursor)).ids], [[], idsOf(3, 4)]);
  assert.deepEqual((await feedOf(node, cursor, { subject: 'acme/app#9' })).ids, idsOf(4));
  assert.deepEqual((await feedOf(node, cursor, { general: 'other-general' })).ids, []);
});

test('audit feed / counts what was dropped unread, once, and forgets logs of which nothing is left', async () => {
  const node = await startedNode('a');
  await act(node, 1);
  const { cursor } = await feedOf(node);
  await cut(node);
  const caughtUp = await feedOf(node, cursor);
  assert.deepEqual([caughtUp.missed, caughtUp.cursor.logs], [0, []]);

  await act(node, 2, 3);
  await cut(node);
  const again = await startedNode('a', { disk: node.disk.crash(), runtime: node.runtime });
  await act(again, 4);
  await cut(again);
  const unread = 2 + again.replica.lengthOf(logOf(again));
  await act(again, 5);
  for (const before of [cursor, caughtUp.cursor]) {
    const late = await feedOf(again, before);
    assert.deepEqual([late.missed, late.ids], [unread, idsOf(5)]);
    assert.equal((await feedOf(again, late.cursor)).missed, 0);
  }
  assert.equal((await feedOf(again)).missed, 0, 'a new reader has missed nothing');
});

async function served(t: TestContext) {
  const node = await startedNode('a');
  const dir = await temporaryFolder(t);
  const [socket, file] = [join(dir, 's'), join(dir, 'cursor')];
  const api = listsOf(node);
  const daemon: { fault?: MeshError | undefined } = {};
  const auditFeed: typeof api.auditFeed = (query) =>
    daemon.fault ? Promise.reject(daemon.fault) : api.auditFeed(query);
  await serveRoutes(t, { address: { path: socket }, routes: [operatorRoutes({ ...api, auditFeed }, 'unmasked')] });
  const follow = (...more: string[]) => {
    const terminal = fakeTerminal();
    const argv = ['audit', '--follow', '--since', '99999d', '--cursor-file', file, '--socket', socket, ...more];
    const ended = runCli(argv, terminal);
    t.after(terminal.interrupt);
    const lines = () =>
      terminal
        .out()
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line));
    const until = async (count: number) => {
      await waitFor(`${count} lines`, () => lines().length >= count);
      terminal.interrupt();
      assert.equal(await ended, 0);
      return lines();
    };
    return { terminal, ended, until };
  };
  return { node, file, daemon, follow };
}

test('audit --follow / writes a backlog whole, waits for a daemon that is away, and resumes from its file', async (t) => {
  const { node, daemon, follow } = await served(t);
  const many = Array.from({ length: 450 }, (_, i) => i + 1);
  await act(node, ...many);
  const first = follow();
  await waitFor('the backlog', () => first.terminal.out().includes('"act-450"'));
  daemon.fault = new MeshError('overloaded', { reason: 'its log is closed' });
  await act(node, 451);
  await waitFor('the report', () => first.terminal.err().includes('its log is closed'));
  daemon.fault = undefined;
  assert.deepEqual(
    (await first.until(451)).map(({ id }) => id),
    idsOf(...many, 451),
  );

  await act(node, 452);
  await cut(node);
  await act(node, 453);
  const second = follow();
  const [gap, ...rest] = await second.until(2);
  assert.deepEqual([gap.action, gap.payload.records, rest.map(({ id }) => id)], ['audit-gap', 1, idsOf(453)]);
  assert.match(second.terminal.err(), /^warning: retention deleted 1 /);
});

test('audit --follow / ends when it is refused, and touches no file that is no cursor', async (t) => {
  const { node, file, daemon, follow } = await served(t);
  await act(node, 1);
  const refused = follow();
  await waitFor('the line', () => refused.terminal.out() !== '');
  daemon.fault = new MeshError('usage', { problem: 'no more' });
  assert.notEqual(await refused.ended, 0);
  for (const more of [['--watch'], ['-n', '5'], ['-o', 'yaml']]) assert.equal(await follow(...more).ended, 2);

  await writeFile(file, 'notes\n');
  const { ended, terminal } = follow();
  assert.notEqual(await ended, 0);
  assert.match(terminal.err(), /is not a cursor file/);
  assert.equal(await readFile(file, 'utf8'), 'notes\n');
});

test('audit --follow / ends when its token is revoked', { timeout: 30_000 }, async (t) => {
  const node = await startedNode('a');
  await act(node, 1);
  const tokens = await TokenStore.open(join(await temporaryFolder(t), 'tokens.json'), {
    runtime: node.runtime,
    learn: () => undefined,
  });
  const { token } = await tokens.create({ name: 'siem', role: 'admin' });
  const { url } = await serveRoutes(t, { tokens, routes: [operatorRoutes(listsOf(node), 'unmasked')] });
  const terminal = fakeTerminal({ env: { MINDMESH_TOKEN: token } });
  const ended = runCli(['audit', '--follow', '--since', '99999d', '--api-url', url], terminal);
  t.after(terminal.interrupt);
  await waitFor('the line', () => terminal.out() !== '');
  await tokens.revoke('siem');
  assert.notEqual(await ended, 0);
  assert.match(terminal.err(), /token/);
});
