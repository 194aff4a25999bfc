import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildMessage as buildDiscordMessage } from '../../../../daemon/adapters/chat/discord/message.ts';
import { buildMessage as buildSlackMessage } from '../../../../daemon/adapters/chat/slack/message.ts';
import { buildCampaignNotice } from '../../../../operator/notices/messages/campaign-notice.ts';
import { Notices } from '../../../../operator/notices/notices.ts';
import { sharedKey } from '../../../../protocols/effects/effects.ts';
import { NoticeSchema } from '../../../../protocols/effects/notice.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import { DAY_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { toCost } from '../../../../protocols/work/cost.ts';
import { assembleEffects } from '../../../../roles/effects/assemble.ts';
import { OutsideWorld } from '../../../fakes/effect-world.ts';
import { settled } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';
import { deadRecord, settledRecord } from '../../../fakes/records.ts';
import { proposalOf, startCampaignScene } from '../../../support/campaign-scene.ts';

const BRIEF = proposalOf('acme/a');

async function startChannel(schedules = ['*'], waives?: NodeCard['waives'], caveat?: string) {
  const scene = await startCampaignScene(caveat);
  const { peer: self, replica: journal, disk: tables, runtime, meter } = scene.node;
  const world = new OutsideWorld();
  const boot = () => {
    const adapter = world.adapter();
    const parts = { journal, tables, runtime, meter };
    const { service } = assembleEffects({ self }, { ...parts, adapters: { notice: adapter } });
    const wanted = { events: ['other'], results: ['other'], schedules, waiting: true } as const;
    const channel = { effect: 'notice', name: 'ops', id: 'ops', target: { channel: '#ops' }, ...wanted } as const;
    const roster = {
      members: () => [memberOf('ingest', { notices: ['ops'], waives })],
      onChange: () => {},
    };
    const notices = new Notices({ self, channel, needsApproval: () => false }, { ...parts, roster, adapter, service });
    notices.start();
    return notices;
  };
  const titles = async (afterMs = MINUTE_MS) => {
    await settled();
    await runtime.advance(afterMs);
    return world.items.map(({ body }) => NoticeSchema.parse(body).title);
  };
  return { ...scene, notices: boot(), boot, titles };
}

test('notices / a campaign is one message, which follows its builds, also after a restart', async () => {
  const { start, propose, answer, build, endBuild, notices, boot, titles } = await startChannel();
  const { reach } = await start('acme/a', 'acme/b');
  await propose(await reach('acme/a'), BRIEF);
  assert.deepEqual(await titles(20 * MINUTE_MS), []);
  await answer(await reach('acme/b'));
  assert.deepEqual(await titles(2 * DAY_MS), ['Upgrade: waiting for approval']);
  await answer(await (await start('acme/a')).reach('acme/a'), { proposal: { ...BRIEF, outcome: 'kept' } });
  const building = await build(BRIEF);
  assert.deepEqual(await titles(), ['Upgrade: running']);
  await notices.stop();
  await endBuild(building, BRIEF, 'passed');
  boot();
  assert.deepEqual(await titles(), ['Upgrade: done']);
});

for (const [schedules, expected] of [
  [['up*'], ['Upgrade: incomplete']],
  [['other'], []],
] as const) {
  test(`notices / answers and dead letters of a campaign appear only in its table: ${schedules}`, async () => {
    const { start, propose, answer, build, write, titles } = await startChannel([...schedules]);
    const { reach } = await start('acme/a', 'acme/b', 'acme/c');
    await propose(await reach('acme/a'), BRIEF);
    await answer(await reach('acme/b'), { chat: { title: 'Upgrade' } });
    for (const task of [await reach('acme/c'), await build(BRIEF)])
      await write(deadRecord(1, task), settledRecord(1, { eventId: task.eventId, outcome: 'dead' }));
    assert.deepEqual(await titles(), expected);
  });
}

test('notices / a campaign with nothing to do is silent', async () => {
  const { start, answer, titles } = await startChannel();
  await answer(await (await start('acme/a')).reach('acme/a'));
  assert.deepEqual(await titles(), []);
});

test('notices / a campaign that omits a repository is posted, even with nothing to do', async () => {
  const { start, answer, titles } = await startChannel(['*'], undefined, 'acme/b was not found.');
  const { reach } = await start('acme/a');
  assert.deepEqual(await titles(), []);
  await answer(await reach('acme/a'));
  assert.deepEqual(await titles(), ['Upgrade: incomplete']);
});

test('notices / a campaign without repositories is posted once', async () => {
  const { start, notices, boot, titles } = await startChannel();
  await start();
  assert.deepEqual(await titles(), ['Upgrade: incomplete']);
  await notices.stop();
  boot();
  assert.deepEqual(await titles(), ['Upgrade: incomplete']);
});

test('notices / a brief from an event requires approval, also where issues do not', async () => {
  const { receive, propose, titles } = await startChannel([]);
  await propose(await receive({ kind: 'pr_merged' }, 'upgrade'), BRIEF);
  assert.deepEqual(await titles(), ['Approval required: acme/a#1']);
});

test('notices / a waived brief requires none', async () => {
  const { receive, propose, titles } = await startChannel([], [{ digest: 'd', repositories: ['acme/*'] }]);
  await propose(await receive({ kind: 'pr_merged' }, 'upgrade'), BRIEF);
  assert.deepEqual(await titles(), []);
});

for (const detail of ['', 'word '.repeat(240), '_*'.repeat(600)]) {
  test(`notices / the table of 500 repositories fits, and counts the rest: "${detail.slice(0, 4)}"`, () => {
    const cost = toCost(0, 0);
    const rows = Array.from({ length: 500 }, (_, i) => ({
      repository: `acme/r_${i}`,
      state: 'draft' as const,
      url: BRIEF.url,
      detail,
      isNew: i > 0,
      cost,
    }));
    const notice = buildCampaignNotice('campaign:1', {
      general: 'upgrade',
      title: 'Upgrade',
      state: 'done',
      rows,
      cost,
    });
    const shown = notice.text.split('\n').filter((line) => line.startsWith('•'));
    assert.match(shown[0] ?? '', /r_1:/);
    for (const render of [buildDiscordMessage, buildSlackMessage])
      assert.ok(
        JSON.stringify(render(notice, sharedKey('a', 'b'))).includes(`Not shown: ${500 - shown.length} drafts.`),
      );
  });
}
