import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KubeLease } from '../../daemon/adapters/kube/lease.ts';
import { buildLeaseClaim } from '../../daemon/adapters/kube/lease-claim.ts';
import { waitFor } from '../support/wait-for.ts';
import { clientOf, runtime } from './kube-jobs.ts';
import { inNamespace } from './namespace.ts';

const LEASE_MS = 5_000;

test('cluster / lease / one of several candidates leads; another one follows when a dead leader’s lease expires, or at once when it stops', async () => {
  await inNamespace(async (namespace) => {
    const dead = buildLeaseClaim(undefined, { self: 'dead', leaseMs: LEASE_MS, unchangedMs: 0, now: Date.now() });
    const kind = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'mindmesh-runs' } };
    await namespace.apply({ ...kind, spec: dead });
    const begin = runtime.monotonic();

    const asking = ['ada', 'bob', 'cyd'].map((self, hour) => {
      // Clocks of different machines differ.
      const clock = { ...runtime, monotonic: () => runtime.monotonic() + hour * 3_600_000 };
      return new KubeLease({ self, leaseMs: LEASE_MS }, { client: clientOf(namespace.name), runtime: clock });
    });
    const leaders = () => asking.filter((lease) => lease.isLeader());
    for (const lease of asking) {
      lease.onChange(() => assert.ok(leaders().length <= 1, 'two lead'));
      lease.start();
    }

    const first = await waitFor('a leader', () => leaders()[0]);
    assert.ok(runtime.monotonic() - begin >= LEASE_MS);
    await first.stop();
    const second = await waitFor('the next one', () => leaders()[0]);
    assert.notEqual(second, first);
    await Promise.all(asking.map((lease) => lease.stop()));
    assert.deepEqual(leaders(), []);
  });
});
