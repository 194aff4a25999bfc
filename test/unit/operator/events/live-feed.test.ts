import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BATCH_MS, BUFFER_SIZE, LINGER_MS, LiveFeed } from '../../../../operator/events/live-feed.ts';
import type { LiveMessage } from '../../../../protocols/api/live.ts';
import type { EventLine } from '../../../../protocols/api/operator.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { memberOf } from '../../../fakes/members.ts';
import { acceptedRecord, cardRecord, eventId, eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

/** A feed whose events the test tells itself. */
async function feedOf() {
  const { replica, runtime } = await startedNode('node');
  const followers = new Set<(line: EventLine) => void>();
  const onEvent = (listener: (line: EventLine) => void) => {
    followers.add(listener);
    return () => followers.delete(listener);
  };
  let members: readonly Member[] = [];
  let onRosterChange = () => {};
  const roster = {
    members: () => members,
    onChange: (listener: () => void) => {
      onRosterChange = listener;
    },
  };
  const setMembers = async (...all: Member[]) => {
    members = all;
    onRosterChange();
    await runtime.advance(BATCH_MS);
  };
  const parts = { journal: replica, roster, runtime, onEvent, onConversation: () => () => undefined };
  const feed = new LiveFeed(parts);
  const tell = (number: number) => {
    for (const follower of followers) follower({ eventId: eventId(number) } as EventLine);
  };
  const write = async (...records: MeshRecord[]) => {
    for (const record of records) await replica.append(record);
    await runtime.advance(BATCH_MS);
  };
  return { feed, setMembers, tell, write, runtime, followers };
}

function read(feed: LiveFeed, after?: string) {
  const heard: LiveMessage[] = [];
  return { heard, end: feed.follow(after, (message) => heard.push(message)) };
}

const wordsOf = (heard: readonly LiveMessage[]) =>
  heard.map((message) => {
    if (message.type === 'event') return message.event.eventId;
    return message.type === 'changed' ? message.lists.join(' ') : message.type;
  });

test('operator / live / a reader that comes back gets exactly what it missed, as long as that is kept', async () => {
  const { feed, tell } = await feedOf();
  const first = read(feed);
  for (const number of [1, 2, 3]) tell(number);
  first.end();
  for (const number of [4, 5]) tell(number);
  const last = first.heard.at(-1)?.id;
  assert.deepEqual(wordsOf(read(feed, last).heard), [eventId(4), eventId(5)]);
  assert.deepEqual(wordsOf(read(feed, read(feed, last).heard.at(-1)?.id).heard), []);
  for (let number = 6; number <= 2 * BUFFER_SIZE; number += 1) tell(number);
  assert.deepEqual(wordsOf(read(feed, last).heard), ['gap']);
});

test('operator / live / ids of another boot, of the future and of nothing lead to a gap', async () => {
  const { feed, tell } = await feedOf();
  const { heard } = read(feed);
  tell(1);
  const [message] = heard;
  assert.ok(message);
  const [epoch] = message.id.split('.');
  for (const after of ['01ARZ3NDEKTSV4RRFFQ69G5FAV.1', `${epoch}.2`, `${epoch}.-1`, `${epoch}.x`, 'x', '']) {
    assert.deepEqual(wordsOf(read(feed, after).heard), ['gap'], after);
  }
});

test('operator / live / changes of lists are told once for many records', async () => {
  const { feed, write } = await feedOf();
  const { heard } = read(feed);
  await write(eventRecord(1), acceptedRecord(1), acceptedRecord(1), cardRecord('node'));
  assert.deepEqual(wordsOf(heard), ['peers generals tasks sessions']);
});

test('operator / live / nothing is followed without readers, and who returns after that has missed something', async () => {
  const { feed, tell, runtime, followers } = await feedOf();
  assert.equal(followers.size, 0);
  const { heard, end } = read(feed);
  tell(1);
  end();
  await runtime.advance(LINGER_MS - 1);
  const second = read(feed, heard[0]?.id);
  await runtime.advance(LINGER_MS);
  assert.deepEqual([second.heard.length, followers.size], [0, 1]);
  second.end();
  await runtime.advance(LINGER_MS);
  assert.equal(followers.size, 0);
  assert.deepEqual(wordsOf(read(feed, heard[0]?.id).heard), ['gap']);
});

test('operator / live / tasks change when a node goes offline or returns, but not with its load', async () => {
  const { feed, setMembers } = await feedOf();
  const { heard } = read(feed);
  for (const live of [true, false, false, true]) await setMembers(memberOf('worker', {}, { live }));
  assert.deepEqual(wordsOf(heard), [
    'peers generals',
    'peers generals tasks sessions',
    'peers generals',
    'peers generals tasks sessions',
  ]);
});
