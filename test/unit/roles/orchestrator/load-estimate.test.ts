import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoadEstimate } from '../../../../roles/orchestrator/load-estimate.ts';
import { peerNamed } from '../../../fakes/cards.ts';

const A = peerNamed('a');
const G = 'triage-general';

function reported(load: number, heardAt = 100) {
  return { reported: load, capacity: 10, heardAt };
}

test('orchestrator / load estimate / without assigned tasks the reported load counts', () => {
  assert.equal(new LoadEstimate().estimate(A, G, reported(3)), 3);
});

test('orchestrator / load estimate / the load is never less than the assigned tasks that have not ended', () => {
  const loads = new LoadEstimate();
  for (let i = 0; i < 5; i++) loads.assign(A, G);
  loads.unassign(A, G);
  assert.equal(loads.estimate(A, G, reported(0)), 4);
  assert.equal(loads.estimate(A, G, reported(7)), 7);
  assert.equal(loads.estimate(A, 'other', reported(1)), 1);
  assert.equal(loads.estimate(peerNamed('b'), G, reported(1)), 1);
});

test('orchestrator / load estimate / a report sent while offers were in flight does not hide them', () => {
  const loads = new LoadEstimate();
  for (let i = 0; i < 10; i++) loads.assign(A, G);
  assert.equal(loads.estimate(A, G, reported(1, 200)), 10);
});

test('orchestrator / load estimate / tasks that ended since the last report are subtracted', () => {
  const loads = new LoadEstimate();
  for (let i = 0; i < 10; i++) loads.assign(A, G);
  for (let i = 0; i < 4; i++) loads.end(A, G, 100);
  assert.equal(loads.estimate(A, G, reported(10)), 6);
  assert.equal(loads.estimate(A, G, reported(9, 200)), 9);
});

test('orchestrator / load estimate / a node that answers full stays full until its next report or the end of a task', () => {
  const loads = new LoadEstimate();
  loads.assign(A, G);
  loads.markFull(A, G, 100);
  assert.equal(loads.estimate(A, G, reported(2)), 10);
  loads.end(A, G, 100);
  assert.equal(loads.estimate(A, G, reported(2)), 9);
  assert.equal(loads.estimate(A, G, reported(2, 200)), 2);
});

test('orchestrator / load estimate / the load is never negative', () => {
  const loads = new LoadEstimate();
  loads.assign(A, G);
  loads.end(A, G, 100);
  assert.equal(loads.estimate(A, G, reported(0)), 0);
});
