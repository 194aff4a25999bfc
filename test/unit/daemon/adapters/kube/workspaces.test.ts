import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findAbandonedClaims, type KubeClaim } from '../../../../../daemon/adapters/kube/workspaces.ts';

const DAY_MS = 86_400_000;
const now = Date.parse('2026-01-31T10:00:00Z');
const daysAgo = (days: number) => new Date(now - days * DAY_MS).toISOString();
const claim = (name: string, created: number, used?: number): KubeClaim => {
  const annotations: Record<string, string> = used === undefined ? {} : { 'mindmesh.dev/used': daysAgo(used) };
  return { metadata: { name, creationTimestamp: daysAgo(created), annotations } };
};

test('kube / workspaces / removes those unused for two weeks, except where an agent works', () => {
  const claims = [
    claim('old', 15),
    claim('taken up', 60, 1),
    claim('at work', 60, 20),
    claim('new', 3),
    claim('left', 60, 15),
  ];
  assert.deepEqual(findAbandonedClaims(claims, new Set(['at work']), now), ['old', 'left']);
});

test('kube / workspaces / keeps only the 50 most recently used', () => {
  const claims = Array.from({ length: 53 }, (_, index) => claim(`task-${index}`, 10, index / 10));
  assert.deepEqual(findAbandonedClaims(claims, new Set(['task-52']), now), ['task-50', 'task-51']);
});
