import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERIM_ACTION } from '../../../../agents/investigate/interim-result.ts';
import { deriveMessageKey, NOTICE_SLOT } from '../../../../operator/notices/message.ts';
import { Notices } from '../../../../operator/notices/notices.ts';
import { NoticeSchema } from '../../../../protocols/effects/notice.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { buildEventId, buildSlotId, type EventId } from '../../../../protocols/ids.ts';
import { lentEventId } from '../../../../protocols/orgs/lent-work.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { withVersion } from '../../../../protocols/records/version.ts';
import { HOUR_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { buildCronEventId } from '../../../../protocols/work/cron.ts';
import { buildQuestionId } from '../../../../protocols/work/question.ts';
import type { Result } from '../../../../protocols/work/result.ts';
import { assembleEffects } from '../../../../roles/effects/assemble.ts';
import { deriveTaskActionId } from '../../../../roles/general/workflow/actions.ts';
import { FLAP_WINDOW_MS } from '../../../../roles/policy/alerts.ts';
import { rendezvousOwner } from '../../../../roles/policy/rendezvous.ts';
import { buildOrderRecords } from '../../../../roles/policy/session-order.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import type { NoticeChannel } from '../../../../roles/ports/notice-channel.ts';
import {
  actionRecord,
  approvalAskedRecord,
  approvalRecord,
  askedRecord,
  conversationRecord,
} from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { type Door, OutsideWorld } from '../../../fakes/effect-world.ts';
import { settled } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';
import * as records from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { AlertGroup, type GroupChange } from '../../../support/alerting/alert-event.ts';

const ALERT = 'alertmanager/CrashLoop/0123456789ab';
const RUNBOOK = 'https://wiki.test/crash-loop';
const CHANNEL: NoticeChannel = {
  effect: 'slack-notice',
  name: 'slack #ops',
  id: 'ops',
  target: { channel: '#ops' },
  events: ['needs_attention'],
  results: ['needs_attention'],
  schedules: ['nightly-*'],
  waiting: true,
};
const poster = (name: string, fields: Parameters<typeof memberOf>[2] = {}) =>
  memberOf(name, { notices: ['ops'] }, fields);

type Worker = readonly [general: string, cluster?: string];

/** An aggregator with real tables and effects, in whose log a test writes what any node would. */
async function startScene(wanted: Partial<NoticeChannel> = {}, dashboardUrl?: string) {
  const node = await startedNode('ingest');
  const { peer, replica, disk, runtime, meter } = node;
  const world = new OutsideWorld();
  const listeners: (() => void)[] = [];
  let members: readonly Member[] = [poster('ingest')];
  const roster = { members: () => members, onChange: (listener: () => void) => void listeners.push(listener) };

  async function boot(door?: Door, isShared?: () => Promise<boolean>): Promise<Notices> {
    const adapter = world.adapter(door);
    const parts = { journal: replica, tables: disk, runtime, meter };
    const { service } = assembleEffects({ self: peer }, { ...parts, adapters: { 'slack-notice': adapter } });
    const options = {
      self: peer,
      channel: { ...CHANNEL, ...wanted },
      needsApproval: (name: string) => name !== 'acme/free',
      dashboardUrl,
    };
    const notices = new Notices(options, { ...parts, roster, adapter, service, isShared });
    notices.start();
    await settled();
    return notices;
  }

  async function write(...all: readonly MeshRecord[]): Promise<void> {
    for (const record of all) {
      await runtime.advance(1);
      await replica.append({ ...record, at: runtime.wall() });
      await settled();
    }
  }

  /** Writes an event and the decision that this node's generals work on it. */
  async function receive(
    fields: Partial<MeshEvent> & { readonly id: EventId },
    generals: readonly Worker[] = [['security-general']],
    alerts?: GroupChange['alerts'],
    worker = peer,
  ): Promise<{ eventId: EventId }> {
    const record = records.eventRecord(1, { alerts }, fields);
    const decision = records.distributionRecord(1, [worker], { eventId: fields.id, subject: record.event.subject });
    const candidates = decision.slots[0]?.candidates ?? [];
    const slots = generals.map(([general, cluster]) => ({
      slot: buildSlotId(general, cluster),
      general,
      cluster,
      candidates,
    }));
    await write(record, { ...decision, slots });
    return { eventId: fields.id };
  }

  const group = new AlertGroup('all');
  const notify = ({ event, alerts }: GroupChange, generals?: readonly Worker[]) =>
    receive({ ...event, subject: ALERT }, generals, alerts);
  function alert(number: number, status: 'firing' | 'resolved', generals?: readonly Worker[], runbook_url = RUNBOOK) {
    const { event, alerts } =
      status === 'firing' ? group.fire({ alertname: 'CrashLoop', runbook_url }) : group.resolve();
    return notify({ event: { ...event, id: buildEventId('alertmanager', String(number)) }, alerts }, generals);
  }

  /** Writes a model's answer. */
  function answer(
    task: { eventId: EventId },
    [general, cluster]: Worker,
    summary: string,
    fields: Partial<Result> = {},
  ) {
    const result = { ...records.resultOf(summary), general, engine: 'model' as const, ...fields };
    return write(records.doneRecord(1, { ...task, slot: buildSlotId(general, cluster), result }));
  }

  const notices = () => world.items.map(({ body }) => NoticeSchema.parse(body));
  /** Each title, after the id of the message that it replies to. */
  const titles = () =>
    world.items.map(({ target, body }) => `${JSON.parse(target).thread ?? '-'} ${NoticeSchema.parse(body).title}`);
  const setMembers = async (...now: readonly Member[]) => {
    members = now;
    for (const listener of listeners) listener();
    await settled();
  };
  return { ...node, world, boot, write, receive, group, notify, alert, answer, notices, titles, setMembers };
}

const ANSWERED = '1 security-general (prod-us) on CrashLoop';

test('notices / an alert is one thread with its answer, and its first message says when it has ended', async () => {
  const scene = await startScene();
  await scene.boot();
  await scene.write(records.doneRecord(1, await scene.alert(1, 'firing')));
  assert.deepEqual(scene.titles(), ['- Firing: CrashLoop', ANSWERED]);
  await scene.runtime.advance(5 * HOUR_MS);
  await scene.alert(2, 'resolved');
  assert.deepEqual(scene.titles(), ['- Resolved: CrashLoop', ANSWERED, '1 Resolved: CrashLoop']);
});

test('notices / without incidents, a new alert of a standing group is shown in the channel under its own name', async () => {
  const scene = await startScene();
  await scene.boot();
  await scene.notify(
    scene.group.fire({ alertname: 'JobFailed', severity: 'warning', runbook_url: `${RUNBOOK}-of-jobs` }),
  );
  const outage = await scene.notify(
    scene.group.fire({ alertname: 'NoPayments', severity: 'page', runbook_url: RUNBOOK }),
    [TRIAGE],
  );
  await scene.answer(outage, TRIAGE, 'The key is rejected.');
  assert.partialDeepStrictEqual(scene.notices(), [
    { title: 'Firing: JobFailed', text: 'It restarts.\nwarning: `JobFailed`\nThe thread has 1 other alert: 1 firing.' },
    {
      title: 'Also firing: NoPayments',
      text: 'Diagnosis: The key is rejected.\nIt restarts.\npage: `NoPayments`',
      links: [{ url: RUNBOOK }],
      isBroadcast: true,
    },
  ]);
});

test('notices / an answer that 0.5.0 posted in one message gets no second, although it now takes two', async () => {
  const scene = await startScene({ askers: ['U1'] });
  await scene.setMembers(memberOf('ingest', { notices: ['ops'], takesMentions: true }));
  const thread = { entry: 'ops', channel: 'C1', root: '1', message: '1' };
  const { answer } = records.resultOf('It restarts.');
  const findings = [{ severity: 'low' as const, title: 'Log', detail: 'no\n'.repeat(700) }];
  for (const text of ['old', 'new']) {
    const id = buildQuestionId(`slack-${text}`);
    const task = await scene.receive({ id, kind: 'question', actor: 'ada', data: { question: { text, thread } } });
    await scene.answer(task, ['security-general'], '', { answer: { ...answer, findings } });
  }
  const eventId = buildQuestionId('slack-old');
  const key = deriveMessageKey({ eventId, name: `${CHANNEL.name} answer security-general 0` });
  const target = { channel: 'C1', thread: '1' };
  await scene.write(records.effectRecord(1, { eventId, slot: NOTICE_SLOT, key, kind: 'slack-notice', target }));
  await scene.boot();
  assert.deepEqual(
    scene.notices().map(({ text }) => text.split('\n')[0]),
    ['ada asked: “new”', 'ada asked: “new”'],
  );
});

test('notices / a silenced alert is never called resolved', async () => {
  const scene = await startScene();
  await scene.boot();
  await scene.notify(scene.group.fire({ alertname: 'Full', claim: 'a' }));
  scene.group.silence();
  await scene.runtime.advance(25 * HOUR_MS);
  await scene.notify(scene.group.fire({ alertname: 'Full', claim: 'b' }));
  await scene.notify(scene.group.resolve());
  assert.deepEqual(scene.titles(), [
    '- No longer reported: Full',
    '- Resolved: Full',
    '1 No longer reported: Full',
    '2 Resolved: Full',
  ]);
});

test('notices / the end of an alert whose start has expired is a message of its own', async () => {
  const scene = await startScene();
  await scene.boot();
  scene.group.fire({ alertname: 'JobFailed' });
  await scene.notify(scene.group.resolve());
  assert.deepEqual(scene.titles(), ['- Resolved: JobFailed']);
});

test('notices / an alert that flaps keeps its thread, and one that returns later gets a new one', async () => {
  const scene = await startScene();
  await scene.boot();
  await scene.alert(1, 'firing');
  await scene.alert(2, 'resolved');
  await scene.runtime.advance(MINUTE_MS);
  const flap = await scene.alert(3, 'firing');
  await scene.write(records.doneRecord(1, { ...flap, result: { ...records.resultOf('known'), passed: 'it flaps' } }));
  assert.deepEqual(scene.titles(), ['- Firing: CrashLoop', '1 Resolved: CrashLoop', '1 Firing again: CrashLoop']);
  await scene.alert(4, 'resolved');
  await scene.runtime.advance(FLAP_WINDOW_MS);
  await scene.alert(5, 'firing');
  assert.deepEqual([scene.titles()[0], scene.titles().at(-1)], ['- Resolved: CrashLoop', '- Firing: CrashLoop']);
});

test('notices / the end of an alert says nothing by itself, and counts if its beginning arrives later', async () => {
  const scene = await startScene();
  await scene.boot();
  const at = scene.runtime.wall();
  const data = { alert: { name: 'CrashLoop', status: 'firing', summary: '', labels: {} } };
  const end = { type: 'io.prometheus.alertmanager.resolved', kind: 'status_changed', subject: ALERT } as const;
  await scene.receive({
    ...end,
    id: buildEventId('alertmanager', '2'),
    data: { alert: { ...data.alert, status: 'resolved' } },
  });
  assert.deepEqual(scene.titles(), []);
  const firing = { id: 'alertmanager:1', type: 'io.prometheus.alertmanager.firing', kind: 'needs_attention' };
  await scene.replica.append(records.eventRecord(1, { at }, { ...firing, subject: ALERT, data }));
  await scene.runtime.advance(1_000);
  assert.deepEqual(scene.titles(), ['- Resolved: CrashLoop', '1 Resolved: CrashLoop']);
});

test('notices / whichever request is the last of a boot, the next boot completes the thread and repeats nothing', async () => {
  for (let last = 0, isCut = true; isCut; last++) {
    for (const arrives of [false, true]) {
      const scene = await startScene();
      let requests = 0;
      await scene.boot({
        pass: async (_what, act) => {
          if (requests++ < last) return act();
          if (arrives) act();
          return new Promise(() => {});
        },
      });
      await scene.write(records.doneRecord(1, await scene.alert(1, 'firing')));
      await scene.alert(2, 'resolved');
      await scene.write(approvalAskedRecord(1, await scene.receive({ id: records.eventId(1) })));
      isCut = requests > last;
      await scene.boot();
      const expected = ['- Approval required: acme/app#7', '- Resolved: CrashLoop', '1 Resolved: CrashLoop', ANSWERED];
      assert.deepEqual([scene.titles().sort(), scene.world.writes], [expected, 4], `request ${last}, ${arrives}`);
    }
  }
});

test('notices / of the nodes that can post, one posts the alerts, and another continues when it is gone', async () => {
  const scene = await startScene();
  const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
  const other = names.find((name) => rendezvousOwner('ops', [scene.peer, peerNamed(name)]) !== scene.peer) ?? '';
  await scene.setMembers(poster('ingest'), poster(other));
  await scene.boot();
  await scene.alert(1, 'firing');
  await scene.setMembers(poster('ingest', { presence: { ready: false } }));
  assert.deepEqual(scene.titles(), [], 'a node that has not caught up posts nothing');
  await scene.setMembers(
    poster('ingest'),
    poster(other, { live: false }),
    ...names.map((name) => memberOf(`old-${name}`)),
  );
  assert.deepEqual(scene.titles(), ['- Firing: CrashLoop']);
});

test('notices / a result is posted for the chosen kinds, also hours after its event and after a restart', async () => {
  const scene = await startScene({ results: ['pr_created'] });
  const pull = await scene.receive({ id: records.eventId(1) });
  const issue = await scene.receive({ id: records.eventId(2), kind: 'issue_opened' });
  await scene.write(records.doneRecord(1, await scene.receive({ id: records.eventId(3) })));
  await scene.runtime.advance(3 * HOUR_MS);
  await scene.write(records.doneRecord(1, pull), records.doneRecord(1, issue), records.settledRecord(1));
  await scene.boot();
  assert.deepEqual(scene.titles(), ['- security-general (prod-us) on acme/app#7']);
});

test('notices / a channel gets the answers to the schedules that it names, and none that a general waits for', async () => {
  const scene = await startScene({ results: ['question'] });
  await scene.boot();
  for (const route of ['nightly-db', 'weekly']) {
    const data = { question: { text: 'Well?' }, facts: { missed: 2 } };
    await scene.write(
      records.doneRecord(1, await scene.receive({ id: buildCronEventId(route, 0), kind: 'question', data })),
    );
  }
  const data = { question: { text: 'Well?', parent: { slot: records.SLOT, cluster: 'eu' } } };
  await scene.write(
    records.doneRecord(1, await scene.receive({ id: buildEventId('question', '1'), kind: 'question', data })),
  );
  assert.deepEqual(scene.titles(), ['- security-general (prod-us) on schedule nightly-db']);
  assert.match(scene.notices()[0]?.text ?? '', /missed runs of this schedule: 2\./);
});

const FOR_CHAT = { chat: { title: 'Digest' } };

test('notices / the output chat reaches the channels that name its general, whatever the kind of event', async () => {
  const scene = await startScene({ schedules: ['digest'] });
  await scene.boot();
  const task = await scene.receive({ id: records.eventId(1), kind: 'release_published' }, [
    ['digest'],
    ['other'],
    ['digest', 'quiet'],
  ]);
  await scene.answer(task, ['other'], 'For another channel.', FOR_CHAT);
  await scene.answer(task, ['digest', 'quiet'], 'Not for chat.');
  await scene.answer(task, ['digest'], 'Version 2 is out.', FOR_CHAT);
  assert.deepEqual(
    scene.notices().map(({ text }) => text),
    ['Version 2 is out.\nDetails: `mindmesh explain github:event-1`'],
  );
  assert.match(scene.titles().join(), /^- Digest \(prod-us\) on acme\//);
});

test('notices / the output chat is posted by a node that starts after the answer', async () => {
  const scene = await startScene({ schedules: ['*'] });
  const task = await scene.receive({ id: records.eventId(1), kind: 'issue_labeled' }, [['digest']]);
  await scene.answer(task, ['digest'], 'A customer is waiting.', FOR_CHAT);
  await scene.boot();
  assert.match(scene.notices()[0]?.text ?? '', /^A customer is waiting\./);
});

test('notices / a result that arrives before its decision is posted with it', async () => {
  const scene = await startScene({ results: ['pr_created'] });
  await scene.boot();
  await scene.write(records.doneRecord(1), records.eventRecord(1), records.distributionRecord(1, [scene.peer]));
  assert.equal(scene.titles().length, 1);
});

test('notices / questions and approvals are posted once each, and only while they wait', async () => {
  const scene = await startScene();
  await scene.boot();
  const talk = async (number: number, fields: Parameters<typeof conversationRecord>[1]) => {
    const { conversationId: subject } = conversationRecord(number, fields);
    await scene.receive({ id: records.eventId(number), subject });
    await scene.write(conversationRecord(number, fields));
  };
  await talk(1, { status: 'needs_clarification', analysis: { questions: ['Which page?'] } });
  await talk(2, { status: 'ready_for_dev' });
  await talk(3, { status: 'ready_for_dev' });
  await talk(4, { status: 'ready_for_dev', conversationId: 'acme/free#1', repoFullName: 'acme/free' });
  await scene.write(approvalRecord(5, { textHash: 'b'.repeat(64) }));
  await talk(5, { status: 'ready_for_dev', textHash: 'b'.repeat(64) });
  assert.deepEqual(scene.titles(), ['- Answers needed: acme/app#7', '- Approval required: acme/app#7']);
  assert.match(scene.notices()[0]?.text ?? '', /• Which page\?/);
});

test('notices / a dead letter is posted for each round, but cancelled work is not', async () => {
  const scene = await startScene();
  await scene.boot();
  await scene.receive({ id: records.eventId(1) });
  await scene.write(records.deadRecord(1), records.retriedRecord(1), records.deadRecord(1, { round: 1 }));
  const task = { ...(await scene.receive({ id: records.eventId(2) })), slot: records.SLOT, round: 0 };
  await scene.write(...buildOrderRecords(task, { order: 'cancel', by: 'ada', at: 0 }).map(withVersion));
  assert.deepEqual(scene.titles(), ['- Failed: acme/app#7', '- Failed: acme/app#7']);
  assert.match(
    scene.notices()[0]?.text ?? '',
    /the deadline passed\nWhoever runs mindmesh can retry with `mindmesh dlq retry github:event-1`\nDetails: `mindmesh explain github:event-1`$/,
  );
});

test('notices / with `waiting: false` nothing that waits is posted', async () => {
  const scene = await startScene({ waiting: false });
  await scene.boot();
  await scene.receive({ id: records.eventId(1) });
  await scene.write(approvalAskedRecord(1), records.deadRecord(1));
  assert.deepEqual(scene.titles(), []);
});

test('notices / of the task of another org, a channel learns only that it waits', async () => {
  const scene = await startScene({ events: ['pr_created'], results: ['pr_created'] });
  await scene.boot();
  const task = await scene.receive({ id: lentEventId('globex', '1') });
  await scene.write(approvalAskedRecord(1, { ...task, what: 'their text' }), records.doneRecord(1, task));
  const shown = scene.notices().map(({ title, text, url }) => [title, text, url]);
  assert.deepEqual(shown, [
    [
      'Approval required: a request from globex',
      'Whoever runs mindmesh can read the request with `mindmesh approvals ls -o yaml`.',
      undefined,
    ],
  ]);
});

test('notices / where edits are forbidden, the reply still tells that an alert has ended', async () => {
  const scene = await startScene();
  const refusal = new MeshError('slack-refused', { request: 'chat.update', problem: 'edit_window_closed' });
  await scene.boot({ pass: async (what, act) => (what === 'rewrite' ? Promise.reject(refusal) : act()) });
  await scene.alert(1, 'firing');
  await scene.alert(2, 'resolved');
  assert.deepEqual(scene.titles(), ['- Firing: CrashLoop', '1 Resolved: CrashLoop']);
});

test('notices / alerts that a channel rejects cost few attempts, and are posted once it accepts them', async () => {
  const scene = await startScene();
  const refusal = new MeshError('slack-refused', { request: 'chat.postMessage', problem: 'not_in_channel' });
  const channel = { isInvited: false, attempts: 0 };
  const reject = () => {
    channel.attempts++;
    return Promise.reject(refusal);
  };
  const notices = await scene.boot({ pass: async (_, act) => (channel.isInvited ? act() : reject()) });
  const task = await scene.notify(scene.group.fire({ alertname: 'Stuck' }), [TRIAGE]);
  await scene.answer(task, TRIAGE, 'The disk is full.');
  for (let minutes = 0; minutes < 120; minutes++) await scene.runtime.advance(MINUTE_MS);
  assert.ok(channel.attempts < 60, `${channel.attempts} attempts`);
  channel.isInvited = true;
  await scene.runtime.advance(5 * MINUTE_MS);
  assert.deepEqual([scene.titles()[0], scene.titles().length, notices.problem], ['- Firing: Stuck', 2, undefined]);
  assert.match(scene.notices()[1]?.text ?? '', /The disk is full/);
});

const TRIAGE: Worker = ['triage-general'];
const PRIORITY: Worker = ['priority-general'];
const PARTIAL = { incomplete: { state: 'partial', cause: 'text-only' } } as const;

test('notices / the first message links the runbook, and keeps the newest diagnosis in every state', async () => {
  const scene = await startScene();
  await scene.boot();
  const expectRoot = (state: string, firstLine: string) => {
    const { title, text, links } = scene.notices()[0] ?? assert.fail();
    const runbook = [{ label: 'Runbook', url: RUNBOOK }];
    assert.deepEqual([title, text.split('\n')[0], links], [`${state}: CrashLoop`, firstLine, runbook]);
  };
  const first = await scene.alert(1, 'firing', [TRIAGE]);
  expectRoot('Firing', 'It restarts.');
  await scene.answer(first, TRIAGE, 'Version 1.2 sets\n`A. B`. Users are affected.');
  expectRoot('Firing', 'Diagnosis: Version 1.2 sets `A. B`.');
  await scene.alert(2, 'resolved');
  expectRoot('Resolved', 'Diagnosis: Version 1.2 sets `A. B`.');
  await scene.answer(await scene.alert(3, 'firing', [TRIAGE]), TRIAGE, 'Skipped.', { passed: 'it flaps' });
  await scene.answer(await scene.alert(4, 'firing', [TRIAGE]), TRIAGE, 'By rules.', { engine: 'offline-rules' });
  expectRoot('Firing', 'Diagnosis: Version 1.2 sets `A. B`.');
  const last = await scene.alert(5, 'firing', [TRIAGE]);
  await scene.alert(6, 'resolved');
  await scene.answer(last, TRIAGE, 'The disk is full.', PARTIAL);
  expectRoot('Resolved', 'Partial diagnosis: The disk is full.');
});

test('notices / the ending has no diagnosis that is about another channel’s alerts, or that the channel does not get', async () => {
  const cases = [
    [{}, true],
    [{ labels: ['team=web'] }, false],
    [{ results: [] }, false],
  ] as const;
  for (const [channel, isShown] of cases) {
    const scene = await startScene(channel);
    await scene.boot();
    const both = scene.group.fire({ alertname: 'Full', team: 'web' }, { alertname: 'Full', team: 'bank' });
    await scene.answer(await scene.notify(both, [TRIAGE]), TRIAGE, 'The ledger is full.');
    await scene.notify(scene.group.resolve());
    const { text } = scene.notices().at(-1) ?? assert.fail();
    assert.match(text, /^Fired for /);
    assert.equal(text.includes('Diagnosis: The ledger is full.'), isShown);
  }
});

test('notices / the answer to a replay is a reply in the thread of its alert, and the newest diagnosis', async () => {
  const scene = await startScene();
  await scene.boot();
  const data = { alert: { name: 'CrashLoop', status: 'firing', summary: 'It restarts.', labels: {} } } as const;
  const fields = { type: 'io.prometheus.alertmanager.firing', kind: 'needs_attention', subject: ALERT, data } as const;
  const replay = (unique: string, { eventId }: { eventId: EventId }) =>
    scene.receive(
      { ...fields, id: buildEventId('replay', unique), causationid: eventId, correlationid: first.eventId },
      [TRIAGE],
    );
  const readRoot = () => scene.notices()[0]?.text.split('\n')[0];
  const first = await scene.alert(1, 'firing', [TRIAGE]);
  await scene.answer(first, TRIAGE, 'It is unclear.', PARTIAL);
  const second = await replay('a', first);
  await scene.answer(second, TRIAGE, 'The disk is full.');
  assert.equal(readRoot(), 'Diagnosis: The disk is full.');
  await scene.alert(2, 'resolved');
  await scene.answer(await replay('b', second), TRIAGE, 'The disk was full.');
  assert.deepEqual([scene.titles()[0], readRoot()], ['- Resolved: CrashLoop', 'Diagnosis: The disk was full.']);
  assert.deepEqual(
    scene.titles().map((title) => title[0]),
    ['-', '1', '1', '1', '1'],
  );
});

test('notices / each cluster has its reply, and the complete investigation is the diagnosis', async () => {
  const scene = await startScene();
  await scene.boot();
  const [eu, us] = [
    ['triage-general', 'eu'],
    ['triage-general', 'us'],
  ] as const;
  const task = await scene.alert(1, 'firing', [eu, us]);
  await scene.answer(task, us, 'The disk is full.');
  await scene.answer(task, eu, 'A guess.', PARTIAL);
  assert.equal(scene.notices().length, 3);
  assert.match(scene.notices()[0]?.text ?? '', /^Diagnosis: The disk is full\./);
});

test('notices / the diagnosis of one cluster is not shown beside the alert of another', async () => {
  const scene = await startScene();
  await scene.boot();
  const eu: Worker = ['triage-general', 'eu'];
  const change = scene.group.fire({ alertname: 'Full', cluster: 'eu' }, { alertname: 'Full', cluster: 'us' });
  await scene.answer(await scene.notify(change, [eu, ['triage-general', 'us']]), eu, 'The disk is full.');
  assert.match(scene.notices()[0]?.text ?? '', /^Investigated \(1 of 2\): see the answers in the thread\.\nhigh: /);
});

test('notices / a channel with labels gets no headline that may be about the alert of another team', async () => {
  const scene = await startScene({ labels: ['team=db'] });
  await scene.boot();
  const change = scene.group.fire({ alertname: 'NoLogins' }, { alertname: 'Locks', team: 'db' });
  await scene.answer(await scene.notify(change, [TRIAGE]), TRIAGE, 'A certificate expired.');
  assert.deepEqual(scene.titles(), ['- Firing: Locks', '1 triage-general (prod-us) on Locks']);
  assert.match(scene.notices()[0]?.text ?? '', /^Investigated: see the answers in the thread\.\n/);
});

test('notices / an alert says when its investigation is late, and when no model answered', async () => {
  const scene = await startScene();
  await scene.boot();
  const task = await scene.alert(1, 'firing', [TRIAGE]);
  await scene.runtime.advance(6 * MINUTE_MS);
  assert.match(scene.notices()[0]?.text ?? '', /^Not investigated yet: .*mindmesh explain alertmanager:1/);
  await scene.answer(task, TRIAGE, 'By rules.', { engine: 'offline-rules', ...PARTIAL });
  assert.match(scene.notices()[0]?.text ?? '', /^Not investigated: no model answered/);
  assert.match(scene.notices()[1]?.text ?? '', /^Partly done, because .*\nDetails/);
});

test('notices / after hours of downtime, an alert is announced if it still fires', async () => {
  const scene = await startScene();
  const over = { alertname: 'Over', severity: 'critical' };
  for (const change of [
    scene.group.fire(over),
    scene.group.fire({ alertname: 'LedgerDown' }),
    scene.group.resolve(over),
  ])
    await scene.write(records.settledRecord(1, await scene.notify(change, [])));
  await scene.runtime.advance(3 * HOUR_MS);
  await scene.boot();
  assert.deepEqual(scene.titles(), ['- Firing: LedgerDown']);
  assert.match(scene.notices()[0]?.text ?? '', /\nPosted late: received [\d :-]+ UTC\.$/);
});

test('notices / a notification whose alerts did not all fit into the prompt gets no diagnosis', async () => {
  const scene = await startScene();
  await scene.boot();
  const task = await scene.notify(scene.group.fire({ alertname: 'A' }, { alertname: 'B' }), [TRIAGE]);
  await scene.answer(task, TRIAGE, 'The disk is full.', { examined: [] });
  assert.match(scene.notices()[0]?.text ?? '', /^Not investigated: .* could not include every alert/);
});

test('notices / a channel without results learns no diagnosis', async () => {
  const scene = await startScene({ results: [] });
  await scene.boot();
  await scene.answer(await scene.alert(1, 'firing', [TRIAGE]), TRIAGE, 'The disk is full.');
  await scene.alert(2, 'resolved');
  assert.deepEqual(scene.titles(), ['- Resolved: CrashLoop', '1 Resolved: CrashLoop']);
  assert.doesNotMatch(JSON.stringify(scene.notices()), /disk/);
});

test('notices / a runbook whose URL was truncated or has a secret is not linked', async () => {
  for (const url of [`${RUNBOOK}…`, `${RUNBOOK}?token=ghp_${'a1B2'.repeat(9)}`]) {
    const scene = await startScene();
    await scene.boot();
    await scene.alert(1, 'firing', [TRIAGE], url);
    assert.deepEqual(scene.notices()[0]?.links, []);
  }
});

const RANKINGS = [
  { id: 'adds no reply before the investigation', order: [PRIORITY, TRIAGE], text: /^triage.*\nDetails/ },
  { id: 'adds no reply after the investigation', order: [TRIAGE, PRIORITY], text: /^triage.*\nDetails/ },
  { id: 'is a reply if nobody investigates', order: [PRIORITY], text: /^priority.*\nDetails/ },
];
for (const { id, order, text } of RANKINGS) {
  test(`notices / the priority of an alert ${id}`, async () => {
    const scene = await startScene();
    await scene.boot();
    const task = await scene.alert(1, 'firing', order);
    for (const worker of order) await scene.answer(task, worker, `${worker[0]} answers.`);
    const [, reply, ...others] = scene.notices();
    assert.match(reply?.text ?? '', text);
    assert.deepEqual(others, []);
  });
}

test('notices / the priority of an alert is a reply once its investigation has failed permanently', async () => {
  const scene = await startScene();
  await scene.boot();
  const task = await scene.alert(1, 'firing', [PRIORITY, TRIAGE]);
  await scene.answer(task, PRIORITY, 'It is critical.');
  assert.equal(scene.titles().length, 1);
  await scene.write(records.deadRecord(1, { ...task, slot: buildSlotId(...TRIAGE) }));
  const replies = scene.titles().slice(1);
  assert.deepEqual(replies.map((title) => title.split(' ')[1]).sort(), ['Failed:', 'priority-general']);
});

const QUESTION_ID = buildQuestionId('slack-1');
const THREAD = { entry: 'ops', channel: 'C1', root: '7.1', message: '7.1' };
const QUESTION = {
  id: QUESTION_ID,
  subject: QUESTION_ID,
  kind: 'question',
  data: { question: { text: 'Roll back.', thread: THREAD } },
} as const;
const ANSWERER = memberOf('ingest', { notices: ['ops'], roles: ['aggregator'], takesMentions: true });
const LOAD = { name: 'triage-general', running: 2, queued: 8, capacity: 10, failureRate: 0 };

const DELAYS = [
  { cause: 'triage-general is busy', load: LOAD },
  { cause: 'the model is not available', load: { ...LOAD, rest: { since: 0, retryAt: 0, service: 'model' } } },
  { cause: 'triage-general is paused after several failures', load: { ...LOAD, rest: { since: 0, retryAt: 0 } } },
  { cause: 'no node is available for triage-general', load: LOAD, draining: true },
  { cause: 'no orchestrator is running', load: LOAD, hasOwner: false },
];
for (const { cause, load, draining = false, hasOwner = true } of DELAYS) {
  test(`notices / the thread of a late question says that ${cause}`, async () => {
    const scene = await startScene({ askers: ['U1'] });
    await scene.boot();
    await scene.receive(QUESTION, [TRIAGE], undefined, peerNamed('eu'));
    const { presence, ...worker } = memberOf('eu', { roles: ['general'] });
    const owners = hasOwner ? [memberOf('owner', { roles: ['orchestrator'] })] : [];
    await scene.setMembers(ANSWERER, ...owners, { ...worker, presence: { ...presence, draining, load: [load] } });
    for (let minute = 0; minute < 3; minute++) await scene.runtime.advance(MINUTE_MS);
    await settled();
    assert.deepEqual(scene.titles(), ['7.1 No answer yet']);
    assert.ok(scene.notices()[0]?.text.includes(`because ${cause}`), scene.notices()[0]?.text ?? '');
  });
}

for (const subject of [QUESTION_ID, buildQuestionId('1')]) {
  test(`notices / the thread of a question says how to approve what ${subject} waits for`, async () => {
    const scene = await startScene({ askers: ['U1'], waiting: false });
    await scene.boot();
    await scene.setMembers(ANSWERER);
    const task = await scene.receive(QUESTION, [TRIAGE]);
    if (subject !== QUESTION_ID) {
      await scene.write(askedRecord(1, task));
      await scene.receive({ id: subject, subject, kind: 'question' }, [TRIAGE]);
    }
    await scene.write(approvalAskedRecord(1, { eventId: subject, subject, what: 'rollback of checkout' }));
    await scene.runtime.advance(20_000);
    await settled();
    assert.deepEqual(scene.titles(), ['7.1 Waiting for approval']);
    assert.match(
      scene.notices()[0]?.text ?? '',
      new RegExp(`rollback of checkout\n.*approvals approve ${subject} CODE`),
    );
  });
}

for (const dashboardUrl of ['https://x.test/mesh', 'https://x.test/mesh/', 'https://x.test/mesh/ui/']) {
  test(`notices / the details are a link to the dashboard at ${dashboardUrl}`, async () => {
    const scene = await startScene({}, dashboardUrl);
    await scene.boot();
    await scene.answer(await scene.alert(1, 'firing', [TRIAGE]), TRIAGE, 'The disk is full.');
    const { text, links } = scene.notices()[1] ?? assert.fail();
    const url = 'https://x.test/mesh/ui/events/alertmanager%3A1';
    assert.deepEqual([text, links], ['The disk is full.', [{ label: 'Details', url }]]);
  });
}

/** Rejects every read for a minute. */
function limitReading(clock: { wall(): number }): Door {
  const retryAt = clock.wall() + MINUTE_MS;
  const limit = new MeshError('slack-unavailable', { request: 'conversations.history', problem: '429' }, { retryAt });
  return { pass: async (what, act) => (what === 'list' && clock.wall() < retryAt ? Promise.reject(limit) : act()) };
}

for (const arrives of [false, true]) {
  test(`notices / a limit on reading holds back only a post that was interrupted and ${arrives ? 'arrived' : 'was lost'}`, async () => {
    const scene = await startScene({ events: ['pr_created'] });
    const announce = (number: number) => scene.receive({ id: records.eventId(number), subject: `acme/app#${number}` });
    const listNumbers = () => scene.titles().map((title) => Number(title.at(-1)));
    await scene.boot({
      pass: (what, act) => {
        if (what !== 'write') return Promise.resolve(act());
        if (arrives) act();
        return new Promise(() => {});
      },
    });
    await announce(1);
    await announce(2);
    await scene.boot(limitReading(scene.runtime));
    await announce(3);
    await announce(4);
    assert.deepEqual(listNumbers(), arrives ? [1, 2, 3, 4] : [2, 3, 4]);
    await scene.runtime.advance(MINUTE_MS);
    assert.deepEqual([listNumbers().sort(), scene.world.writes], [[1, 2, 3, 4], 4]);
  });
}

test('notices / a copy that a limit on reading has hidden is removed after the limit', async () => {
  const scene = await startScene({ events: ['pr_created'] });
  const { eventId } = await scene.receive({ id: records.eventId(1) });
  const marker = { hops: 1, key: deriveMessageKey({ eventId, name: CHANNEL.name }) };
  const notice = { title: 'Of a lost node', text: '', colour: 0 };
  await scene.world.adapter().write(CHANNEL.target, marker, notice, new AbortController().signal);
  await scene.boot(limitReading(scene.runtime));
  assert.equal(scene.titles().length, 2);
  await scene.runtime.advance(5 * MINUTE_MS);
  assert.deepEqual(scene.titles(), ['- Of a lost node']);
});

test('notices / leads are posted after a minute without an answer, and never for a model that is faster', async () => {
  const scene = await startScene();
  await scene.boot();
  const payload = { ...records.resultOf('The Pods crash.'), ...PARTIAL, isFromLeads: true, general: TRIAGE[0] };
  const investigate = async (alertname: string) => {
    const task = { ...(await scene.notify(scene.group.fire({ alertname }), [TRIAGE])), slot: buildSlotId(...TRIAGE) };
    const actionId = deriveTaskActionId(task, INTERIM_ACTION);
    await scene.write(actionRecord(1, { ...task, actionId, actionType: INTERIM_ACTION.type, payload }));
    await scene.runtime.advance(MINUTE_MS / 2);
    return task;
  };
  const listLeads = () => scene.notices().filter(({ text }) => text.includes('The Pods crash.'));
  await scene.answer(await investigate('Fast'), TRIAGE, 'The disk is full.');
  await investigate('Slow');
  assert.deepEqual(listLeads(), []);
  await scene.runtime.advance(MINUTE_MS);
  const [root, reply, ...others] = listLeads();
  assert.match(root?.text ?? '', /^Diagnosis without a model: The Pods crash\./);
  assert.deepEqual([reply?.title.endsWith('on Slow'), others], [true, []]);
});

test('notices / a channel that becomes shared gets alerts without their diagnosis, and says why (T18)', async () => {
  const scene = await startScene();
  let isShared = false;
  const notices = await scene.boot(undefined, async () => isShared);
  const investigate = async (alertname: string) =>
    scene.answer(await scene.notify(scene.group.fire({ alertname }), [TRIAGE]), TRIAGE, `${alertname} has a cause.`);
  await investigate('Before');
  assert.match(JSON.stringify(scene.notices()), /Before has a cause/);
  isShared = true;
  await scene.runtime.advance(MINUTE_MS);
  await investigate('After');
  await scene.runtime.advance(MINUTE_MS);
  assert.match(scene.titles().join(), /After/);
  assert.doesNotMatch(JSON.stringify(scene.notices()), /After has a cause/);
  assert.equal(notices.problem?.text, '#ops: gets no results, because it is shared with another organisation');
});

test('notices / while it is unknown whether a channel is shared, the alert is posted and its diagnosis waits', async () => {
  const scene = await startScene();
  let isDown = true;
  const notices = await scene.boot(undefined, async () => (isDown ? assert.fail('the chat is down') : false));
  await scene.answer(await scene.alert(1, 'firing', [TRIAGE]), TRIAGE, 'The disk is full.');
  assert.equal(scene.notices().length, 1);
  assert.doesNotMatch(JSON.stringify(scene.notices()), /disk/);
  isDown = false;
  await scene.runtime.advance(MINUTE_MS);
  assert.deepEqual(
    [scene.notices().map(({ text }) => text.includes('The disk is full.')), notices.problem],
    [[true, true], undefined],
  );
});
