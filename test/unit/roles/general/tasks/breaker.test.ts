import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { MeshError } from '../../../../../protocols/errors.ts';
import { CircuitBreaker } from '../../../../../roles/general/tasks/breaker.ts';

const GENERAL = 'review-general';
const MINUTE_MS = 60_000;
const WALL = Date.UTC(2026, 11, 1);

const DOWN = new MeshError('github-unavailable', { request: 'GET /', problem: '503' });

function limitedUntil(retryAt: number): MeshError {
  return new MeshError('github-rate-limited', { request: 'GET /', seconds: 1 }, { retryAt });
}

function breakerAt(clock: { now: number }): CircuitBreaker {
  return new CircuitBreaker({ monotonic: () => clock.now, wall: () => WALL + clock.now, random: () => 0 });
}

suite('general / breaker', () => {
  test('a rate limit pauses the general until the time that the service named, and no longer', () => {
    const clock = { now: 0 };
    const breaker = breakerAt(clock);
    assert.equal(breaker.failed(GENERAL, limitedUntil(WALL + 50 * MINUTE_MS), 'acme/a'), WALL + 50 * MINUTE_MS);
    assert.deepEqual(breaker.statusOf(GENERAL), { since: WALL, retryAt: WALL + 50 * MINUTE_MS, service: 'github' });
    clock.now = 50 * MINUTE_MS - 1;
    assert.equal(breaker.msUntilProbe(GENERAL), 1);
    clock.now += 1;
    assert.equal(breaker.msUntilProbe(GENERAL), 0);
    assert.equal(breaker.statusOf(GENERAL)?.trial, true);
    assert.equal(breaker.msUntilProbe('other-general'), undefined);
  });

  test('without such a time the pauses grow with each trial, up to minutes, and the start of the outage is kept', () => {
    const clock = { now: 0 };
    const breaker = breakerAt(clock);
    const pauses = Array.from({ length: 12 }, () => {
      breaker.failed(GENERAL, DOWN, 'acme/a');
      const pause = breaker.msUntilProbe(GENERAL) ?? 0;
      clock.now += pause;
      return pause;
    });
    assert.deepEqual(pauses.slice(0, 4), [2_500, 5_000, 10_000, 20_000]);
    assert.equal(pauses.at(-1), 150_000);
    assert.equal(breaker.statusOf(GENERAL)?.since, WALL);
  });

  test('work that was under way when the service failed does not extend the pause', () => {
    const breaker = breakerAt({ now: 0 });
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) breaker.failed(GENERAL, DOWN, `acme/${name}`);
    assert.equal(breaker.msUntilProbe(GENERAL), 2_500);
  });

  test('an error of one task alone, or a person’s decision, does not count against the general', () => {
    const breaker = breakerAt({ now: 0 });
    const own = [
      new MeshError('session-cancelled', { by: 'ada' }),
      new MeshError('record-too-large', { bytes: 2, limit: 1 }),
      new MeshError('model-nonsense', { model: 'm', problem: 'the answer is not JSON' }),
      new MeshError('endpoint-failed', { endpoint: 'lint', problem: 'it responded with HTTP 422' }),
      new MeshError('github-forbidden', { request: 'POST /repos/acme/a/labels', problem: 'archived' }),
      new MeshError('model-cut', { model: 'm', limit: 100 }),
    ];
    for (const name of ['a', 'b', 'c', 'd']) for (const error of own) breaker.failed(GENERAL, error, `acme/${name}`);
    assert.equal(breaker.msUntilProbe(GENERAL), undefined);
  });
});
