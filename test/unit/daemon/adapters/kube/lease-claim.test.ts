import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildLeaseClaim, type Claimant, type LeaseObject } from '../../../../../daemon/adapters/kube/lease-claim.ts';

const claimant: Claimant = { self: 'ada', leaseMs: 15_000, unchangedMs: 0, now: Date.UTC(2026, 0, 31, 10) };
const NOW = '2026-01-31T10:00:00.000000Z';
const EARLIER = '2026-01-31T09:00:00.000000Z';

function held(holderIdentity: string): LeaseObject {
  const spec = { holderIdentity, leaseDurationSeconds: 15, leaseTransitions: 3, acquireTime: EARLIER };
  return { metadata: { resourceVersion: '1' }, spec };
}

const cases: readonly {
  readonly id: string;
  readonly lease: LeaseObject | undefined;
  readonly unchangedMs?: number;
  readonly claim: { readonly leaseTransitions: number; readonly acquireTime: string } | undefined;
}[] = [
  { id: 'a missing lease is created', lease: undefined, claim: { leaseTransitions: 0, acquireTime: NOW } },
  { id: 'its own lease is renewed', lease: held('ada'), claim: { leaseTransitions: 3, acquireTime: EARLIER } },
  { id: 'a released lease is taken at once', lease: held(''), claim: { leaseTransitions: 4, acquireTime: NOW } },
  { id: 'the lease of another node is left alone', lease: held('bob'), unchangedMs: 14_999, claim: undefined },
  {
    id: 'a lease that is not renewed is taken after its duration',
    lease: held('bob'),
    unchangedMs: 15_000,
    claim: { leaseTransitions: 4, acquireTime: NOW },
  },
];

for (const { id, lease, unchangedMs = 0, claim } of cases) {
  test(`kube / lease / ${id}`, () => {
    const expected = claim && { holderIdentity: 'ada', leaseDurationSeconds: 15, renewTime: NOW, ...claim };
    assert.deepEqual(buildLeaseClaim(lease, { ...claimant, unchangedMs }), expected);
  });
}
