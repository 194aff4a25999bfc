import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  MAX_REFUSED_JOINS,
  REFUSAL_INTERVAL_MS,
  RefusedJoins,
} from '../../../../../daemon/adapters/credentials/refused-joins.ts';
import { type PeerId, parsePeerId } from '../../../../../protocols/ids.ts';
import { ManualClock, manualRuntime } from '../../../../fakes/manual-runtime.ts';

const peerNamed = (letter: string) => parsePeerId(`12D3KooW${letter.repeat(44)}`);
const [HOLDER, NEW_KEY, OTHER_KEY] = [peerNamed('h'), peerNamed('a'), peerNamed('b')];
const NAME = 'generals-0.eu';
const USED = {
  invite: 'one',
  roles: ['general' as const],
  cluster: 'eu',
  peer: NEW_KEY,
  reason: 'used' as const,
  holder: HOLDER,
};

async function setUp(t: TestContext) {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-refused-'));
  t.after(() => rm(dir, { recursive: true }));
  const clock = new ManualClock();
  const runtime = manualRuntime({ clock });
  const running: { peer: PeerId; name: string }[] = [];
  const findName = (peer: PeerId) => (peer === HOLDER ? NAME : undefined);
  const open = () => RefusedJoins.open(dir, { runtime, findName, listRunning: () => running });
  const listStored = async () => (await (await open()).list()).map(({ peer }) => peer);
  return { dir, clock, runtime, running, open, listStored, refusals: await open() };
}

test('refused joins / new keys with one invite cause one entry and one line a minute', async (t) => {
  const { clock, runtime, refusals, listStored } = await setUp(t);
  for (const letter of 'abcdefg') await refusals.add({ ...USED, peer: peerNamed(letter) });
  assert.deepEqual([await listStored(), runtime.lines.length], [[NEW_KEY], 1]);
  await clock.advance(REFUSAL_INTERVAL_MS);
  await refusals.add({ ...USED, peer: OTHER_KEY });
  assert.deepEqual([await listStored(), runtime.lines.length], [[OTHER_KEY], 2]);
});

test('refused joins / beyond the limit, the oldest is dropped', async (t) => {
  const { refusals } = await setUp(t);
  const invites = Array.from({ length: MAX_REFUSED_JOINS + 2 }, (_, at) => String(at));
  for (const invite of invites) await refusals.add({ ...USED, invite });
  assert.deepEqual(
    (await refusals.list()).map(({ invite }) => invite),
    invites.slice(2),
  );
});

test('refused joins / one ends for good when its key or a successor runs, but not its holder', async (t) => {
  const { running, refusals, listStored } = await setUp(t);
  for (const node of [
    { peer: NEW_KEY, name: 'other' },
    { peer: OTHER_KEY, name: NAME },
  ]) {
    running.push({ peer: HOLDER, name: NAME });
    await refusals.add(USED);
    assert.equal((await refusals.list()).length, 1);
    running.push(node);
    assert.deepEqual(await refusals.list(), []);
    running.length = 0;
    assert.deepEqual(await listStored(), []);
  }
});

test('refused joins / a forgotten one stays so while that node retries, also after a restart', async (t) => {
  const { clock, open, refusals, listStored } = await setUp(t);
  await refusals.add(USED);
  assert.deepEqual(await refusals.forget('another'), []);
  assert.deepEqual(await refusals.forget(NAME), [{ peer: NEW_KEY, name: NAME }]);
  await clock.advance(REFUSAL_INTERVAL_MS);
  const restarted = await open();
  await restarted.add(USED);
  assert.deepEqual(await listStored(), []);
  await restarted.add({ ...USED, peer: OTHER_KEY });
  assert.deepEqual(await listStored(), [OTHER_KEY]);
});

test('refused joins / a file that cannot be read or written stops nothing', async (t) => {
  const { dir, open } = await setUp(t);
  await mkdir(join(dir, 'invites/refused.json'), { recursive: true });
  await writeFile(join(dir, 'invites/refused.json/file'), '');
  const refusals = await open();
  await refusals.add(USED);
  assert.equal((await refusals.list()).length, 1);
});
