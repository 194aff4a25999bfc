import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeThreads, medianRound } from '../../../bench/thread-cpu.ts';

test('bench / threads / the round with the median total is told, so that its parts add up', () => {
  const rounds = [
    { main: 10, store: 90 },
    { main: 70, store: 10 },
    { main: 20, store: 10 },
  ];
  assert.equal(describeThreads(medianRound(rounds)), '80 µs (main 70, store 10)');
  assert.deepEqual(medianRound([]), {});
});
