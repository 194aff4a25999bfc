import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../../protocols/errors.ts';
import { presenceIntervalMs } from '../../../../../protocols/presence.ts';
import type { OfferReply } from '../../../../../protocols/work/dispatch.ts';
import type { SimMesh } from '../../../../fakes/sim-mesh.ts';
import { eventAbout, meshOf } from '../../../../fakes/sim-orchestration.ts';

const PRESENCE_MS = presenceIntervalMs(3);
/** The next presence, and the time until the owner notices it. */
const SOON_MS = PRESENCE_MS + 2_000;
/** Long enough for a backoff to reach its cap. */
const LONG_MS = 900_000;
const CAPACITY = 10;

type Answer = OfferReply | 'silence';
const BUSY: Answer = { type: 'busy', retryAfterMs: 1_000 };
/** Leaves no mark, so only the task's timer causes the next offer. */
const NOT_NOW: Answer = { type: 'refuse', reason: 'not now', final: false };

/** Replaces the answers of `gen` while `next` returns one, without a change of its presence. Returns the times of offers. */
function script(mesh: SimMesh, next: () => Answer | undefined): number[] {
  const general = mesh.general('gen');
  const offer = general.offer.bind(general);
  const times: number[] = [];
  general.offer = async (from, offered) => {
    times.push(mesh.clock.now);
    const answer = next();
    if (answer === 'silence') throw new MeshError('peer-unreachable', { peer: from, problem: 'no answer' });
    return answer ?? offer(from, offered);
  };
  return times;
}

for (const [name, rejection] of [
  ['is busy', BUSY],
  ['does not answer', 'silence'],
] as const) {
  test(`orchestrator / full marks / a node that ${name} when the timer asks gets the task after its next presence`, async () => {
    const mesh = await meshOf({ gen: 'prod-us' });
    const once: Answer[] = [];
    let otherwise: Answer | undefined = NOT_NOW;
    script(mesh, () => once.shift() ?? otherwise);
    const id = await mesh.emit(eventAbout('acme/app#1'));
    await mesh.advance(LONG_MS);
    once.push(rejection);
    otherwise = undefined;
    await mesh.until('the timer caused an offer', () => once.length === 0, LONG_MS);
    await mesh.until('the task began', () => mesh.executions(id).length === 1, SOON_MS);
  });

  test(`orchestrator / full marks / a node that is back and ${name} at first gets the task after its next presence`, async () => {
    const mesh = await meshOf({ gen: 'prod-us' });
    await mesh.crash('gen');
    const id = await mesh.emit(eventAbout('acme/app#1'));
    await mesh.advance(LONG_MS);
    // The restart announces the node before its answers can be replaced, so the owner hears of it only afterwards.
    mesh.cut('orc');
    await mesh.restart('gen');
    const once = [rejection];
    script(mesh, () => once.shift());
    await mesh.mend('orc');
    await mesh.until('the node was asked', () => once.length === 0, SOON_MS);
    await mesh.until('the task began', () => mesh.executions(id).length === 1, SOON_MS);
  });

  test(`orchestrator / full marks / a node that ${name} for long gets one offer per presence, and then the task`, async () => {
    const mesh = await meshOf({ gen: 'prod-us' });
    let answer: Answer | undefined = rejection;
    const times = script(mesh, () => answer);
    const id = await mesh.emit(eventAbout('acme/app#1'));
    await mesh.advance(LONG_MS);
    // The timer adds offers while the backoff is short, and later by the chance of its jitter.
    assert.ok(times.length <= (1.1 * LONG_MS) / PRESENCE_MS, `${times.length} offers`);
    answer = undefined;
    await mesh.until('the task began', () => mesh.executions(id).length === 1, SOON_MS);
  });
}

test('orchestrator / full marks / a presence does not shorten the time that a busy node named', async () => {
  const retryAfterMs = 30_000;
  const mesh = await meshOf({ gen: 'prod-us' });
  const times = script(mesh, () => ({ type: 'busy', retryAfterMs }));
  await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(LONG_MS);
  const gaps = times.slice(1).map((at, index) => at - (times[index] ?? 0));
  assert.deepEqual(new Set(gaps), new Set([retryAfterMs]));
});

test('orchestrator / full marks / a presence causes no more offers than the node has room for, however many tasks wait', async () => {
  const tasks = 5 * CAPACITY;
  const mesh = await meshOf({ gen: 'prod-us' });
  let answer: Answer | undefined = BUSY;
  const times = script(mesh, () => answer);
  for (let number = 1; number <= tasks; number++) await mesh.emit(eventAbout(`acme/app#${number}`));
  await mesh.advance(LONG_MS);
  times.length = 0;
  const presences = 12;
  await mesh.advance(presences * PRESENCE_MS);
  // At the cap of the backoff, the timers add less than one offer per task and minute.
  assert.ok(times.length <= presences * CAPACITY + tasks, `${times.length} offers`);
  answer = undefined;
  await mesh.until('the node is filled', () => mesh.executions().length >= CAPACITY, SOON_MS);
});
