import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Readiness } from '../../../../../roles/replica/sync/readiness.ts';

interface Check {
  readonly at: number;
  readonly live?: number;
  readonly behind?: number;
  /** True while some peer that it reads from has not been asked yet. Absent also if there is no peer. */
  readonly isAsking?: true;
  readonly ready: boolean;
}

const CASES: readonly { readonly id: string; readonly aloneMs?: number; readonly checks: readonly Check[] }[] = [
  { id: 'a node that knows of no other is ready at once', aloneMs: 0, checks: [{ at: 0, ready: true }] },
  {
    id: 'a node that knows of others is not ready before it has asked one',
    checks: [
      { at: 100, ready: false },
      { at: 900, isAsking: true, ready: false },
      { at: 1_000, live: 1, ready: true },
    ],
  },
  {
    id: 'a node is not ready while it still copies, however long that takes',
    checks: [
      { at: 100, isAsking: true, ready: false },
      { at: 60_000, isAsking: true, behind: 3, ready: false },
      { at: 60_100, live: 2, behind: 1, isAsking: true, ready: false },
      { at: 60_200, live: 3, ready: true },
    ],
  },
  {
    id: 'a node that finds no peer starts alone',
    checks: [
      { at: 100, ready: false },
      { at: 5_100, ready: true },
    ],
  },
  {
    id: 'records in transit do not affect readiness, a lasting gap does',
    checks: [
      { at: 0, live: 1, ready: true },
      { at: 1_000, live: 1, behind: 1, ready: true },
      { at: 14_000, live: 1, ready: true },
      { at: 28_000, live: 1, behind: 1, ready: true },
      { at: 29_000, live: 1, behind: 1, ready: false },
      { at: 30_000, live: 1, ready: true },
    ],
  },
];

describe('replica / readiness', () => {
  for (const { id, aloneMs, checks } of CASES) {
    test(id, () => {
      let now: Check = { at: 0, ready: false };
      const sync = {
        stats: () => ({ links: 0, readers: 0, live: now.live ?? 0, behind: now.behind ?? 0 }),
        isCaughtUp: () => !now.isAsking && !now.behind,
      };
      const runtime = { monotonic: () => now.at };
      const { isReady } = new Readiness(aloneMs === undefined ? {} : { aloneMs }, { sync, runtime });
      for (const check of checks) {
        now = check;
        assert.equal(isReady(), check.ready, `at ${check.at} ms`);
      }
    });
  }
});
