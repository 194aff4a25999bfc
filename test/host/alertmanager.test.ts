import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { testMesh } from '../e2e/mesh.ts';
import { waitFor } from '../support/wait-for.ts';
import { type Alertmanager, startAlertmanager } from './alertmanager-server.ts';

const LABELS = { alertname: 'HighErrorRate', severity: 'critical', service: 'api' };

describe('a mesh that two replicas of an Alertmanager send their alerts to', () => {
  let mesh: DevMesh;
  let end: (() => Promise<void>) | undefined;
  const replicas: Alertmanager[] = [];

  before(async () => {
    const made = await testMesh();
    ({ mesh, end } = made);
    const receiver = {
      url: `${mesh.url('aggregator')}/webhook/alertmanager`,
      http_config: { authorization: { credentials: mesh.secret } },
    };
    const route = { receiver: 'mesh', group_by: ['alertname'], group_wait: '0s', group_interval: '1s' };
    const config = { route, receivers: [{ name: 'mesh', webhook_configs: [receiver] }] };
    for (const name of ['a', 'b']) replicas.push(await startAlertmanager(join(made.dir, name), config));
  });
  after(async () => {
    await Promise.all(replicas.map((replica) => replica.stop()));
    await end?.();
  });

  // Prometheus sends the start of an alert to each replica.
  const startsAt = new Date().toISOString();
  const alert = (fields: object) =>
    Promise.all(replicas.map((replica) => replica.alert(LABELS, { startsAt, ...fields })));

  /** Returns the story of the only event of a type. */
  async function storyOf(type: string): Promise<ExplainView> {
    const client = mesh.client('orchestrator');
    return waitFor(`what became of ${type}`, async () => {
      const lines = (await client.events()).filter((line) => line.type === type);
      assert.ok(lines.length <= 1, `${lines.length} events for one alert`);
      const story = lines[0] && (await client.explain(lines[0].eventId));
      return story?.settled && story;
    });
  }

  /** Returns the number of accepted events after this many duplicates from the other replica. */
  function acceptedOnce({ duplicates }: { readonly duplicates: number }): Promise<number> {
    return waitFor('the other replica', async () => {
      const { deliveries } = Object(await (await fetch(`${mesh.url('aggregator')}/stats`)).json());
      return deliveries.duplicate >= duplicates ? Number(deliveries.accepted) : undefined;
    });
  }

  it('host / alertmanager / an alert from before the mesh started arrives once, and is processed', async () => {
    await alert({ annotations: { summary: '5 % of requests fail' } });
    for (const { name } of mesh.nodes) mesh.start(name);
    await mesh.waitUntilReady();
    const { kind, title, tasks } = await storyOf('io.prometheus.alertmanager.firing');
    assert.deepEqual([kind, title], ['needs_attention', 'HighErrorRate']);
    assert.deepEqual(
      tasks.map(({ general }) => general),
      ['triage-general'],
    );
    assert.equal(await acceptedOnce({ duplicates: 1 }), 1);
  });

  it('host / alertmanager / the end of an alert is recorded, and starts no general', async () => {
    await alert({ endsAt: new Date().toISOString() });
    const { kind, tasks } = await storyOf('io.prometheus.alertmanager.resolved');
    assert.deepEqual([kind, tasks], ['status_changed', []]);
    assert.equal(await acceptedOnce({ duplicates: 2 }), 2);
  });

  it('host / alertmanager / a returning alert is a new event, once, even with the same start time', async () => {
    await alert({ annotations: { summary: '5 % of requests fail' } });
    assert.equal(await acceptedOnce({ duplicates: 3 }), 3);
    const [newest] = await waitFor('the orchestrator to have all three', async () => {
      const lines = await mesh.client('orchestrator').events();
      return lines.length === 3 ? lines : undefined;
    });
    assert.deepEqual([newest?.type, newest?.kind], ['io.prometheus.alertmanager.firing', 'needs_attention']);
  });
});
