import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOverrideCommand, listOverrides } from '../../agents/review/overrides/overrides.ts';
import { MeshError } from '../../protocols/errors.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import { formatFindingId } from '../../protocols/work/finding-id.ts';
import type { Forge } from '../../roles/ports/forge/forge.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { APP, OUTSIDER, PRIVATE_MEMBER, READER } from './month/accounts.ts';
import { NODES, type OfficeOptions, WITHOUT_FORGE } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { LOST, openReviewDesk } from './reconciliation/desk.ts';

const FLAWED = { 'src/cart.ts': filler('cart', 2) + flaw('index') };
const MORE = { 'src/more.ts': filler('more', 1) };
/** Long enough for every node's turn. */
const REPLY_MS = 30_000;

/** Opens a pull request with a serious finding, and waits for its review unless the model takes longer. */
async function openPull(options: OfficeOptions = {}, modelDelayMs = 0) {
  const desk = await openReviewDesk(options);
  const { mesh, github } = desk;
  desk.habit.delayMs = modelDelayMs;
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(20_000);
  const head = () => github.stateOf(number).head;
  const listReplies = () =>
    github.comments.filter(({ by, body }) => by === BOT && !body.startsWith('### ')).map(({ body }) => body);
  return {
    ...desk,
    number,
    head,
    line: () => formatOverrideCommand(head()).replace('REASON', 'hotfix'),
    overrides: (node = 'staff') =>
      listOverrides(desk.subjectOf(number), mesh.partsOf(node).tables).map(
        ({ at: _at, eventId: _id, ...rest }) => rest,
      ),
    listReplies,
    /** Returns the replies to what `act` does. */
    repliesTo: async (act: () => unknown, ms = REPLY_MS) => {
      const before = listReplies().length;
      await act();
      await mesh.pass(ms);
      return listReplies().slice(before).join('\n');
    },
  };
}

test('override / is recorded at once while the review is in progress, by an owner without a credential', async () => {
  const nodes = NODES.map((node) => (node.name === 'desk' ? { ...node, card: WITHOUT_FORGE } : node));
  const { github, number, head, line, overrides, repliesTo, check } = await openPull({ nodes }, 10 * MINUTE_MS);
  assert.equal(check(number), 'pending');
  const reply = await repliesTo(() => github.comment(number, PRIVATE_MEMBER, line()), 3_000);
  assert.deepEqual(overrides(), [{ base: 'main', head: head(), by: PRIVATE_MEMBER, reason: 'hotfix' }]);
  assert.match(reply, new RegExp(`^Overrode the check \`mindmesh\` for commit \`${head().slice(0, 12)}\``));
  assert.deepEqual(github.reactions, []);
});

test('override / nobody else overrides anything, or is told how to (W14)', async () => {
  const { github, mesh, number, line, overrides, repliesTo } = await openPull();
  const reply = await repliesTo(async () => {
    for (const login of [OUTSIDER, READER, APP]) github.comment(number, login, line());
    const id = github.comment(number, 'ada', 'Looks fine.');
    await mesh.pass(2_000);
    github.editComment(id, line());
  });
  assert.equal(reply, '');
  github.comment(number, BOT, line());
  await mesh.rest();
  assert.deepEqual(overrides(), []);
});

test('override / with a hash, covers a head, a base and a pull request that no webhook has reported', async () => {
  const { github, mesh, number, head, line, overrides, subjectOf } = await openPull();
  mesh.weather = LOST;
  github.push(number, MORE);
  github.retarget(number, 'ada', 'release');
  const unknown = github.openPull('ada', { branch: 'unknown', files: MORE });
  await mesh.pass(1_000);
  mesh.weather = undefined;
  github.comment(number, 'bob', line());
  github.comment(unknown, 'bob', `/mindmesh override ${github.stateOf(unknown).head.slice(0, 7)} hotfix`);
  await mesh.pass(3_000);
  assert.deepEqual(overrides(), [{ base: 'release', head: head(), by: 'bob', reason: 'hotfix' }]);
  assert.equal(listOverrides(subjectOf(unknown), mesh.partsOf('desk').tables).length, 1);
});

test('override / without a hash, needs a check from before the comment, however late the webhooks are', async () => {
  const { github, mesh, number, head, overrides, repliesTo } = await openPull();
  const commentLate = () => {
    mesh.weather = () => [15_000, 16_000];
    github.comment(number, 'bob', '/mindmesh override hotfix');
    mesh.weather = undefined;
  };
  const refusal = await repliesTo(() => {
    commentLate();
    github.push(number, MORE);
  });
  assert.ok(refusal.startsWith('Nothing was overridden') && refusal.includes(formatOverrideCommand(head())), refusal);
  assert.deepEqual(overrides(), []);
  // The check is written again before the comment arrives.
  await repliesTo(() => {
    commentLate();
    github.comment(number, 'bob', '/mindmesh review full');
  });
  assert.deepEqual(overrides(), [{ base: 'main', head: head(), by: 'bob', reason: 'hotfix' }]);
});

test('override / without a hash, does not cover an earlier head that is pushed again after the comment', async () => {
  const { github, mesh, number, head, overrides } = await openPull();
  const first = head();
  github.push(number, MORE);
  const second = head();
  await mesh.pass(20_000);
  github.push(number, first);
  await mesh.pass(20_000);
  github.comment(number, 'bob', '/mindmesh override hotfix');
  github.push(number, second);
  await mesh.pass(REPLY_MS);
  assert.deepEqual(overrides(), []);
});

test('override / a push or a change of base that races the comment is not covered, also without its webhook (W14)', async () => {
  const { github, mesh, number, line, overrides, repliesTo } = await openPull();
  const race = (change: () => void) =>
    repliesTo(() => {
      github.comment(number, 'bob', line());
      mesh.weather = LOST;
      change();
      mesh.weather = undefined;
    });
  assert.match(await race(() => github.retarget(number, 'ada', 'release')), /the base branch changed/);
  assert.match(await race(() => github.push(number, MORE)), /not that of the newest commit/);
  assert.deepEqual(overrides(), []);
});

test('override / an abbreviated hash does not cover a later commit with the same digits', async () => {
  const twin: { sha?: string } = {};
  const forge = (real: Forge): Forge => ({
    ...real,
    pullRequest: async (at, signal) => {
      const pull = await real.pullRequest(at, signal);
      return { ...pull, head: { ...pull.head, sha: twin.sha ?? pull.head.sha } };
    },
  });
  const { github, number, head, line, overrides, repliesTo } = await openPull({ forge });
  twin.sha = head().slice(0, 12).padEnd(40, '0');
  assert.match(await repliesTo(() => github.comment(number, 'bob', line())), new RegExp(`override ${twin.sha} REASON`));
  assert.deepEqual(overrides(), []);
});

test('override / in a thread or with an id, dismisses that finding and never the head (W14)', async () => {
  const { github, number, line, overrides, repliesTo } = await openPull();
  const [thread = assert.fail('no finding')] = github.threadsOf(number);
  const id = formatFindingId(thread.remark);
  const copy = { ...thread.root, id: '9000', by: OUTSIDER };
  github.lineComments.push(copy);
  assert.match(
    await repliesTo(() => github.reply({ ...thread, root: copy }, 'bob', line())),
    /not start with a finding/,
  );
  const unknown = await repliesTo(() => github.comment(number, 'bob', '/mindmesh override F-000000 wrong'));
  assert.match(unknown, /has no finding `F-000000`/);
  assert.deepEqual([overrides(), github.reactions], [[], []]);
  assert.match(await repliesTo(() => github.reply(thread, 'bob', '/mindmesh override wrong')), new RegExp(id));
  await repliesTo(() => github.comment(number, 'eve', `/mindmesh override ${id} intended`));
  assert.deepEqual(overrides(), [
    { remark: thread.remark, by: 'bob', reason: 'wrong' },
    { remark: thread.remark, by: 'eve', reason: 'intended' },
  ]);
});

test('override / a reply that is reported like a comment below the pull request stays in its thread', async () => {
  const { github, mesh, number, overrides } = await openPull();
  const [{ root, remark } = assert.fail('no finding')] = github.threadsOf(number);
  github.comment(number, 'bob', '/mindmesh override wrong');
  const reply = github.comments.pop() ?? assert.fail('no comment');
  github.lineComments.push({ ...reply, place: { ...root.place, inReplyTo: root.id } });
  await mesh.pass(3_000);
  assert.deepEqual(overrides(), [{ remark, by: 'bob', reason: 'wrong' }]);
});

/** Returns a forge whose lookups of permissions fail while `trouble.error` is set. */
function withTrouble(trouble: { error?: MeshError }) {
  return (real: Forge): Forge => ({
    ...real,
    permission: (account, signal) => (trouble.error ? Promise.reject(trouble.error) : real.permission(account, signal)),
  });
}
const OUTAGE = new MeshError('github-unavailable', { request: 'GET', problem: 'down' });

test('override / waits out a long outage of the forge and a restart of every node', async () => {
  const trouble: { error?: MeshError } = { error: OUTAGE };
  const { github, mesh, number, line, overrides, repliesTo } = await openPull({ forge: withTrouble(trouble) });
  assert.equal(await repliesTo(() => github.comment(number, PRIVATE_MEMBER, line()), HOUR_MS + MINUTE_MS), '');
  assert.deepEqual(overrides(), []);
  const reply = await repliesTo(() => {
    trouble.error = undefined;
    for (const { name } of NODES) mesh.killIn(0, name);
  }, 2 * MINUTE_MS);
  assert.match(reply, /^Overrode/);
  assert.equal(overrides().length, 1);
});

test('override / is never accepted on the association: the reply says that the forge did not confirm it (W14)', async () => {
  const trouble = { error: new MeshError('forge-unconfigured', { repository: 'acme/shop' }) };
  const { github, number, line, overrides, repliesTo } = await openPull({ forge: withTrouble(trouble) });
  assert.match(
    await repliesTo(() => github.comment(number, 'bob', line())),
    /your permission .* could not be confirmed/,
  );
  assert.equal(await repliesTo(() => github.comment(number, OUTSIDER, line())), '');
  assert.deepEqual(overrides(), []);
});
