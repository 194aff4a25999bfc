import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Notices } from '../../../../operator/notices/notices.ts';
import { effectKey } from '../../../../protocols/effects/effects.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { Kind } from '../../../../protocols/events/event.ts';
import { lentEventId } from '../../../../protocols/orgs/lent-work.ts';
import type { Effect, EffectKind, EffectResult, EffectService } from '../../../../roles/ports/effects.ts';
import { settled } from '../../../fakes/manual-runtime.ts';
import { distributionRecord, eventId, eventRecord } from '../../../fakes/records.ts';
import { type ReplicaNode, startedNode } from '../../../fakes/replica-node.ts';

const AWAY = () => new MeshError('discord-unavailable', { request: 'POST', problem: 'away' });
const REFUSED = () => new MeshError('discord-refused', { request: 'POST', problem: 'no access' });

/** Records the notices it performs, or fails with `problem`. */
class RecordingService implements EffectService {
  readonly sent: string[] = [];
  readonly effects: string[] = [];
  problem: (() => MeshError) | undefined;

  serves(): boolean {
    return true;
  }

  async perform({ eventId: id, slot, name, kind }: Effect): Promise<EffectResult> {
    if (this.problem !== undefined) throw this.problem();
    this.sent.push(id);
    this.effects.push(`${slot} ${name} ${kind}`);
    return { key: effectKey(id, slot, name), ref: { id }, outcome: 'performed' };
  }
}

async function startNotices(node: ReplicaNode, service = new RecordingService(), effect: EffectKind = 'notice') {
  const { peer, replica, disk, runtime } = node;
  const wanted = { events: ['pr_created'] as Kind[], results: [], schedules: [], waiting: false };
  const channel = { effect, name: effect, target: { channel: '#prs' }, ...wanted };
  const roster = { members: () => [], onChange: () => {} };
  const parts = { journal: replica, tables: disk, roster, service, adapter: {}, runtime };
  const notices = new Notices({ self: peer, channel, needsApproval: () => true }, parts);
  notices.start();
  await settled();
  return { service, notices };
}

const take = (node: ReplicaNode, number: number, kind: Kind = 'pr_created') => {
  const record = eventRecord(number);
  return node.replica.append({ ...record, at: node.runtime.wall(), event: { ...record.event, kind } });
};

test('aggregator / notices / a node sends notices for its own events of the configured kinds, in order', async () => {
  const node = await startedNode('ingest');
  const { service } = await startNotices(node);
  await take(node, 1);
  await take(node, 2, 'pr_closed');
  await take(node, 3);
  await settled();
  assert.deepEqual(service.sent, [eventId(1), eventId(3)]);
});

test('aggregator / notices / each channel has its own effects, and does not wait for another', async () => {
  const node = await startedNode('ingest');
  const first = await startNotices(node);
  const second = await startNotices(node, new RecordingService(), 'comment');
  await take(node, 1);
  await settled();
  assert.deepEqual(
    [first.service.effects, second.service.effects],
    [['notice notice notice'], ['notice comment comment']],
  );
  first.service.problem = AWAY;
  await take(node, 2);
  await take(node, 3);
  await settled();
  assert.deepEqual([first.service.sent.length, second.service.sent.length], [1, 3]);
});

test('aggregator / notices / what another org sent is shown nowhere', async () => {
  const node = await startedNode('ingest');
  const { service } = await startNotices(node);
  const record = eventRecord(1);
  const event = { ...record.event, id: lentEventId('acme', '1') };
  await node.replica.append({ ...record, at: node.runtime.wall(), event });
  await take(node, 2);
  await settled();
  assert.deepEqual(service.sent, [eventId(2)]);
});

test('aggregator / notices / if two hooks report one act, only the event that counts gets a notice', async () => {
  const node = await startedNode('ingest');
  const { service } = await startNotices(node);
  const at = node.runtime.wall();
  for (const [number, rule] of [
    [1, 'same-act'],
    [2, 'pr-created'],
  ] as const) {
    await node.replica.append({ ...eventRecord(number), at, act: 'opened' });
    await settled();
    assert.deepEqual(service.sent, [], 'the notice waits for the decision');
    await node.replica.append(distributionRecord(number, [], { rule }));
  }
  await node.runtime.advance(1_000);
  assert.deepEqual(service.sent, [eventId(2)]);
});

test('aggregator / notices / without a decision the notice is sent after a while', async () => {
  const node = await startedNode('ingest');
  const { service } = await startNotices(node);
  await node.replica.append({ ...eventRecord(1), at: node.runtime.wall(), act: 'opened' });
  await node.runtime.advance(4_000);
  assert.deepEqual(service.sent, [eventId(1)]);
});

test('aggregator / notices / while the service is unavailable, the notice is retried and the problem is reported', async () => {
  const node = await startedNode('ingest');
  const { service, notices } = await startNotices(node);
  service.problem = AWAY;
  await take(node, 1);
  await node.runtime.advance(60_000);
  assert.match(notices.problem?.text ?? '', /away/);
  service.problem = undefined;
  await node.runtime.advance(300_000);
  assert.deepEqual([service.sent, notices.problem], [[eventId(1)], undefined]);
});

test('aggregator / notices / a rate limit is waited out without further requests', async () => {
  const node = await startedNode('ingest');
  const { service } = await startNotices(node);
  const retryAt = node.runtime.wall() + 600_000;
  let asked = 0;
  service.problem = () => {
    asked += 1;
    return new MeshError('discord-unavailable', { request: 'POST', problem: 'limited' }, { retryAt });
  };
  await take(node, 1);
  await node.runtime.advance(599_999);
  assert.equal(asked, 1);
  service.problem = undefined;
  await node.runtime.advance(1);
  assert.deepEqual(service.sent, [eventId(1)]);
});

test('aggregator / notices / a refused notice does not hold up the next one', async () => {
  const node = await startedNode('ingest');
  const { service, notices } = await startNotices(node);
  service.problem = REFUSED;
  await take(node, 1);
  await settled();
  assert.match(notices.problem?.fix ?? '', /discord\.token/);
  service.problem = undefined;
  await take(node, 2);
  await settled();
  assert.deepEqual(service.sent, [eventId(2)]);
});

for (const { awayMs, sent } of [
  { awayMs: 60_000, sent: [eventId(1)] },
  { awayMs: 2 * 3_600_000, sent: [] },
]) {
  test(`aggregator / notices / after ${awayMs / 60_000} minutes away ${sent.length} notices of an earlier boot are sent`, async () => {
    const node = await startedNode('ingest');
    await take(node, 1);
    await node.runtime.advance(awayMs);
    const { service } = await startNotices(node);
    await settled();
    assert.deepEqual(service.sent, sent);
  });
}

test('aggregator / notices / stop abandons the current notice', async () => {
  const node = await startedNode('ingest');
  const { service, notices } = await startNotices(node);
  service.problem = AWAY;
  await take(node, 1);
  await settled();
  await notices.stop();
  service.problem = undefined;
  await node.runtime.advance(600_000);
  assert.deepEqual(service.sent, []);
});
