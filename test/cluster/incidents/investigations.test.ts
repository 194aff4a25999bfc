import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../../daemon/commands/dev/mesh.ts';
import type { ExplainView } from '../../../protocols/api/operator.ts';
import { NODE, testNode } from '../../e2e/mesh.ts';
import { readPrompts, readToolResults, startMeteredModel } from '../../support/alerting/detective.ts';
import { notification } from '../../support/alerts.ts';
import type { Json, ModelServer, Said } from '../../support/model-servers/model-server.ts';
import { waitFor } from '../../support/wait-for.ts';
import { openNamespace } from '../namespace.ts';
import { loadNodeImage } from '../own-images.ts';
import { BACKUP_GROUP, plantFaults, SPEC_MARKER } from './faults.ts';
import { INVESTIGATIONS, type Investigation, SURVEY } from './investigations.ts';
import { writeReaderConfig } from './reader-access.ts';
import { MARKERS } from './workloads.ts';

const WAIT_MS = 120_000;
const MANIFEST = join(import.meta.dirname, '../../../templates/generals/triage-general/manifest.json');

/** Makes the next call of the alert's investigation, or answers with the name of the alert. */
function followSteps(body: Json, namespace: string): Said {
  const { labels, steps } = INVESTIGATIONS.find((each) => isAbout(body, each)) ?? assert.fail('unknown alert');
  const done = readToolResults(body).length;
  const next = done === 0 ? SURVEY : steps.slice(done - SURVEY.length).slice(0, 1);
  const calls = next.map(({ tool, args }) => ({ name: tool, arguments: JSON.stringify({ namespace, ...args }) }));
  if (calls.length > 0) return { calls };
  return { value: { summary: labels.alertname, findings: [], recommendations: [], confidence: 0.8, labels: [] } };
}

function isAbout(body: Json, { labels }: Investigation): boolean {
  return readPrompts(body).includes(labels.alertname);
}

describe('faults in a cluster, investigated with the shipped role and the default budget', () => {
  const stops: (() => Promise<void>)[] = [];
  let model: ModelServer;
  let stories: readonly ExplainView[];

  before(async () => {
    await loadNodeImage();
    const namespace = await openNamespace();
    stops.push(() => namespace.close());
    model = await startMeteredModel((_, body) => followSteps(body, namespace.name));
    stops.push(() => model.close());
    const apiGroups = [BACKUP_GROUP];
    const { mesh, dir, end } = await testNode({
      generals: ['triage'],
      env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
      overrides: {
        tools: { kubernetes: { enabled: true, apiGroups } },
        // The faults share a namespace, and each needs its own investigation.
        alerts: { incidents: 'off' },
        routing: { defaults: false },
        routes: [{ match: { kind: 'needs_attention' }, generals: ['triage'] }],
      },
    });
    stops.push(end);
    const file = join(dir, 'reader.json');
    mesh.start(NODE, { KUBECONFIG: await writeReaderConfig(namespace, file, { kind: 'ClusterRole', apiGroups }) });
    await Promise.all([plantFaults(namespace), mesh.waitUntilReady()]);
    for (const { labels } of INVESTIGATIONS) await fire(mesh, { ...labels, namespace: namespace.name });
    const client = mesh.client(NODE);
    const findEnded = async () => {
      const ended = (await client.events({ limit: 100 })).filter(({ state }) => state === 'done');
      assert.equal(ended.length, INVESTIGATIONS.length);
      return ended;
    };
    const events = await waitFor('the investigations to end', findEnded, WAIT_MS);
    stories = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
  });
  after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  for (const investigation of INVESTIGATIONS) {
    it(`cluster / investigations / ${investigation.fault}`, async () => {
      const { labels, steps } = investigation;
      const { body } = model.requests.findLast((each) => isAbout(each.body, investigation)) ?? assert.fail();
      const texts = readToolResults(body).map(({ text }) => text);
      for (const [at, { args, shows }] of [...SURVEY, ...steps].entries()) {
        const name = String(args.name ?? args.workload ?? '').replace(/.*\//, '');
        assert.ok([readPrompts(body), ...texts.slice(0, at)].join().includes(name), `${name} was guessed`);
        for (const evidence of shows) assert.match(texts[at] ?? '', evidence);
      }

      const results = stories.flatMap(({ tasks }) => tasks).flatMap(({ result }) => result ?? []);
      const result = results.find(({ answer }) => answer.summary.includes(labels.alertname)) ?? assert.fail();
      assert.deepEqual([result.engine, result.incomplete], ['model', undefined]);
      // The other half is for wrong guesses.
      const { budget } = JSON.parse(await readFile(MANIFEST, 'utf8'));
      assert.ok(result.usage.promptTokens + result.usage.completionTokens < budget.tokens / 2);
      assert.ok(1 + steps.length <= budget.turns / 2);
    });
  }

  it('cluster / investigations / no marker of a Secret, a ConfigMap or a specification reaches the model', () => {
    const everything = JSON.stringify([model.requests, stories]);
    for (const marker of [MARKERS.secret, btoa(MARKERS.secret), SPEC_MARKER])
      assert.ok(!everything.includes(marker), marker);
  });
});

async function fire(mesh: DevMesh, own: Investigation['labels']): Promise<void> {
  const labels = { ...own, severity: 'critical' };
  const alerts = [{ status: 'firing', labels, annotations: {}, startsAt: new Date().toISOString(), fingerprint: '1' }];
  const group = { groupKey: own.alertname, groupLabels: { alertname: own.alertname }, commonLabels: labels };
  const response = await fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{}], { alerts, ...group })),
  });
  assert.equal(response.status, 202, await response.text());
}
