import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPresenceValidator } from '../../../../../../daemon/adapters/mesh/gossip/presence-validator.ts';
import { TOPICS } from '../../../../../../protocols/names.ts';
import { validateGossip } from '../../../../../../protocols/wire/gossip-validation.ts';
import { Announcer } from '../../../../../../roles/membership/announcer.ts';
import { cardOf, peerNamed } from '../../../../../fakes/cards.ts';
import { ManualClock, manualRuntime, seeded } from '../../../../../fakes/manual-runtime.ts';

const AUTHOR = peerNamed('a');
const CARD = { name: 'a', org: 'dev', cluster: 'c', region: 'r', roles: ['general'], generals: [], version: '1' };

function textOf(counter: string, clock: string, { peer = AUTHOR, v = 1, ready = true } = {}): Buffer {
  const card = JSON.stringify({ peer, ...CARD });
  const tick = `"counter":${counter},"clock":${clock}`;
  return Buffer.from(
    `{"v":${v},"card":${card},"epoch":"01KAAAAAAAAAAAAAAAAAAAAAAA",${tick},"ready":${ready},"draining":false,"load":[]}`,
  );
}

test('mesh / presence reader / a repeat is not decoded again', () => {
  const read = createPresenceValidator(AUTHOR);
  const [first, second] = [read(textOf('9', '1000')), read(textOf('10', '6000'))];
  assert.ok(first.verdict === 'accept' && second.verdict === 'accept');
  assert.equal(second.message.card, first.message.card);
  assert.deepEqual([first.message.counter, second.message.counter, second.message.clock], [9, 10, 6_000]);
});

test('mesh / presence reader / recognises the repeats that an announcer writes', async () => {
  const clock = new ManualClock();
  const read = createPresenceValidator(AUTHOR);
  const heard: ReturnType<typeof read>[] = [];
  const announcer = new Announcer(
    { self: cardOf('a') },
    {
      mesh: { publish: (_topic, message) => heard.push(read(Buffer.from(JSON.stringify(message)))), onPeer: () => {} },
      roster: { members: () => [], applyOwn: () => {} },
      runtime: manualRuntime({ clock }),
      status: () => ({ ready: true, load: [] }),
    },
  );
  announcer.start();
  await clock.advance(10_000);
  const [first, second] = heard;
  assert.ok(first?.verdict === 'accept' && second?.verdict === 'accept');
  assert.equal(second.message.card, first.message.card);
});

test('mesh / presence reader / judges any sequence as if each message were the first', () => {
  const random = seeded(1);
  const any = <T>(of: readonly T[]) => of[Math.floor(random() * of.length)] as T;
  const numbers = ['0', '1', '17', '1798250000000', '007', '-1', '1.5', '1e3', '9007199254740993', '"1"'];
  const changes = [{}, {}, {}, {}, { ready: false }, { v: 2 }, { peer: peerNamed('b') }];
  const read = createPresenceValidator(AUTHOR);
  const verdicts = new Set<string>();
  for (let i = 0; i < 2_000; i++) {
    const json = textOf(any(numbers), any(numbers), any(changes));
    const expected = validateGossip(TOPICS.presence, AUTHOR, json);
    assert.deepEqual(read(json), expected, String(json));
    verdicts.add(expected.verdict);
  }
  assert.equal(verdicts.size, 3);
});
