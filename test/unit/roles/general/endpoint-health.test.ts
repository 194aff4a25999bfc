import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import {
  EndpointHealth,
  PROBE_INTERVAL_MS,
  PROBE_TIMEOUT_MS,
} from '../../../../roles/general/offers/endpoint-health.ts';
import { ManualClock, manualRuntime, settled } from '../../../fakes/manual-runtime.ts';

test('endpoint health / reports each change once, and a probe that hangs is an outage', async () => {
  const clock = new ManualClock();
  const refuse = () => Promise.reject(new MeshError('endpoint-unavailable', { endpoint: 'lint', problem: 'refused' }));
  const probes = [refuse, refuse, async () => undefined, () => new Promise<void>(() => undefined)];
  const changes: (string | undefined)[] = [];
  const health: EndpointHealth = new EndpointHealth(
    new Map([['lint', { probe: () => probes.shift()?.() ?? refuse() }]]),
    {
      runtime: manualRuntime({ clock }),
      onChange: (name) => changes.push(health.outages.get(name)?.error.code),
    },
  );
  health.start();
  for (const ms of [0, PROBE_INTERVAL_MS, PROBE_INTERVAL_MS, PROBE_INTERVAL_MS, PROBE_TIMEOUT_MS]) {
    await clock.advance(ms);
    await settled();
  }
  health.stop();
  assert.deepEqual(changes, ['endpoint-unavailable', undefined, 'endpoint-unavailable']);
});
