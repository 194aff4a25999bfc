import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideCampaign } from '../../../../operator/people/campaign-approvals.ts';
import type { ApprovalRequest } from '../../../../protocols/api/people.ts';
import { formatStateCounts } from '../../../../protocols/display/campaign-text.ts';
import { proposalOf, startCampaignScene } from '../../../support/campaign-scene.ts';
import { listsOf, serveLists } from '../../../support/served-lists.ts';

const NAMES = ['acme/a', 'acme/b', 'acme/c'];

async function startPending() {
  const scene = await startCampaignScene();
  const campaign = await scene.start(...NAMES);
  const tasks = await Array.fromAsync(NAMES, async (name) => {
    const task = await campaign.reach(name);
    await scene.propose(task, proposalOf(name));
    return task;
  });
  const code = async () => (await campaign.view()).approvalCode ?? '';
  const counts = async () => formatStateCounts((await campaign.view()).rows);
  return { ...scene, ...campaign, first: tasks[0] ?? assert.fail(), code, counts };
}

test('campaign approvals / the command below the table approves all briefs', async (t) => {
  const { node, id, first, counts } = await startPending();
  const { cli } = await serveLists(t, node);
  const { out } = await cli('explain', 'upgrade');
  assert.match(out, /acme\/b +waiting for approval +\$0.0000 +https:\S+ Uses Node 18/);
  assert.doesNotMatch(out, /done|nothing to do/);
  assert.match((await cli('events', '--kind', 'other')).out, /started/);
  assert.match((await cli('explain', first.eventId)).out, new RegExp(`campaign:? +${id}\\s+proposal:? +https`));
  const command = /mindmesh (approvals approve .*)/.exec(out)?.[1]?.split(' ') ?? [];
  assert.match((await cli(...command)).out, /development of 3 briefs is approved/);
  assert.equal(await counts(), '3 building');
  assert.match((await cli(...command)).err, /pending brief/);
});

test('campaign approvals / only the current code decides, and never about a newer text', async (t) => {
  const { node, id, first, announce, code, counts } = await startPending();
  const { cli } = await serveLists(t, node);
  const outdated = await code();
  await announce(first, proposalOf('acme/a', { textHash: 'f'.repeat(64) }));
  for (const given of [[], [outdated], [(await code()).slice(0, 8)]])
    assert.match((await cli('approvals', 'approve', id, ...given)).err, /nothing was approved.*mindmesh explain/is);
  assert.equal(await counts(), '2 waiting for approval, 1 superseded');
  await cli('approvals', 'deny', id, await code());
  assert.equal(await counts(), '2 denied, 1 superseded');
});

test('campaign approvals / after an interruption, each brief is approved once, in one commit with its event', async () => {
  const { node, id, code, counts } = await startPending();
  const commits: string[] = [];
  node.replica.onCommit((entries) =>
    commits.push(entries.map(({ decoded }) => decoded.ok && decoded.record.type).join()),
  );
  const api = listsOf(node);
  const decide = async (each: ApprovalRequest) =>
    each.subject === 'acme/b#1' ? assert.fail('stopped') : api.approve(each);
  const request = { subject: id, hash: await code(), verdict: 'approved' } as const;
  await assert.rejects(
    decideCampaign(request, { decide }, { journal: node.replica, tables: node.disk }),
    /approved 1 of 3 briefs/,
  );
  await api.approve({ ...request, hash: await code() });
  assert.equal(await counts(), '3 building');
  assert.deepEqual(
    commits,
    NAMES.map(() => 'approval,event'),
  );
});

test('campaign approvals / a failed build is shown with its reason and its issue, and is not done', async () => {
  const { node, build, endBuild } = await startPending();
  const proposal = proposalOf('acme/a');
  await endBuild(await build(proposal), proposal, 'failed');
  const api = listsOf(node);
  const line = (await api.approvals({ limit: 10 })).items.find(({ subject }) => subject === proposal.subject);
  assert.deepEqual([line?.url, line?.buildProblem], [proposal.url, 'No pull request.']);
  assert.equal((await api.subject({ subject: 'acme/a@generals/upgrade' })).state, 'failed');
});

test('campaign approvals / a campaign that a colleague has changed is refused, and names the decision', async () => {
  const { node, id, code, counts } = await startPending();
  const api = listsOf(node);
  const hash = await code();
  await api.approve({ subject: 'acme/b#1', verdict: 'denied', by: 'bob', reason: 'not now' });
  await assert.rejects(api.approve({ subject: id, hash, verdict: 'approved', seen: 'open' }), {
    code: 'state-changed',
    message: /acme\/b#1 was denied by bob \(not now\)/,
  });
  assert.equal(await counts(), '2 waiting for approval, 1 denied');
});

test('approvals / of two decisions about one state, only the first counts', async () => {
  const { node, counts } = await startPending();
  const api = listsOf(node);
  const [{ subject, revision: seen } = assert.fail()] = (await api.approvals({ limit: 1 })).items;
  const outcomes = await Promise.allSettled(
    (['denied', 'approved'] as const).map((verdict) => api.approve({ subject, verdict, seen })),
  );
  assert.deepEqual(
    outcomes.map(({ status }) => status),
    ['fulfilled', 'rejected'],
  );
  assert.equal(await counts(), '2 waiting for approval, 1 denied');
});

test('approvals / a request that is open again after a failed build is not the one that was seen', async () => {
  const { node, build, endBuild } = await startPending();
  const api = listsOf(node);
  const proposal = proposalOf('acme/a');
  const find = async () =>
    (await api.approvals({ limit: 10 })).items.find(({ subject }) => subject === proposal.subject);
  const request = { subject: proposal.subject, verdict: 'approved', seen: (await find())?.revision } as const;
  await endBuild(await build(proposal), proposal, 'failed');
  await assert.rejects(api.approve(request), /was approved by .* and is pending again/);
  assert.equal((await api.approve({ ...request, seen: (await find())?.revision })).state, 'approved');
});

test('approvals / a terminal asks before it overrules, and a script does not', async (t) => {
  const { node, counts } = await startPending();
  const { cli, typed } = await serveLists(t, node);
  const { subject, textHash } = proposalOf('acme/a');
  assert.equal((await typed('', 'approvals', 'deny', subject, '--by', 'bob', '--reason', 'not now')).asked, '');
  const declined = await typed('n', 'approvals', 'approve', subject, textHash);
  assert.match(declined.asked, /was denied by bob.*not now.*anyway/s);
  assert.deepEqual([declined.code, await counts()], [1, '2 waiting for approval, 1 denied']);
  assert.match((await typed('y', 'approvals', 'approve', subject)).out, /is approved by ada/);
  assert.equal((await cli('approvals', 'deny', subject, textHash, '--seen', 'open')).code, 1);
  assert.equal((await cli('approvals', 'deny', subject, textHash)).code, 0);
});

test('campaign approvals / a paused build is shown as paused', async () => {
  const { node, build, counts } = await startPending();
  const { eventId, slot } = await build(proposalOf('acme/a'));
  await node.replica.append({
    type: 'session-order',
    at: node.runtime.wall(),
    eventId,
    slot,
    order: 'pause',
    by: 'ada',
  });
  assert.equal(await counts(), '2 waiting for approval, 1 paused');
});
