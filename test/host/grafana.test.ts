import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { ALERTS, type Alert } from '../../scripts/generate/grafana/alerts.ts';
import { settledStory, testMesh } from '../e2e/mesh.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { ALERT_CASES } from './alert-cases.ts';
import { checkRules, type Series, seriesOf, testRules } from './promtool.ts';

const FOLDER = join(import.meta.dirname, '../../deploy/grafana');
const RULES = join(FOLDER, 'alerts.yaml');
const AT = '120m';

const alerts: readonly (readonly [keyof typeof ALERTS, Alert])[] = Object.entries(ALERTS).map(([name, alert]) => [
  name as keyof typeof ALERTS,
  alert,
]);

/** Returns the firing alert as Alertmanager gets it. */
function firing({ severity, summary, fix }: Alert, labels: Readonly<Record<string, string>> = {}): object {
  const filled = (text: string) => text.replace(/{{ \$labels\.(\w+) }}/g, (_, label) => labels[label] ?? '');
  const annotations = { summary: filled(summary), description: filled(fix) };
  return { exp_labels: { ...labels, severity }, exp_annotations: annotations };
}

for (const [alertname, alert] of alerts) {
  const { fires, isQuiet, labels } = ALERT_CASES[alertname];
  const expecting = (series: readonly Series[], expected: readonly object[]) => ({
    input_series: series,
    alert_rule_test: [{ eval_time: AT, alertname, exp_alerts: expected }],
  });
  test(`host / grafana / ${alertname} / fires when it should, and only then`, () => {
    testRules([RULES], [expecting(fires, [firing(alert, labels)]), expecting(isQuiet, [])]);
  });
}

/** Returns the queries of the dashboard with the variables that Grafana fills in. */
function dashboardQueries(): string[] {
  const { panels } = JSON.parse(readFileSync(join(FOLDER, 'dashboards/orchestrator.json'), 'utf8'));
  const texts: string[] = panels.flatMap(({ targets = [] }) => targets.map(({ expr }: { expr: string }) => expr));
  const variables = { $__rate_interval: '5m', $__range: '1h', $instance: '.*' };
  return texts.map((text) =>
    Object.entries(variables).reduce((filled, [name, value]) => filled.replaceAll(name, value), text),
  );
}

/** What the mesh below does not report, because it sweeps no webhook and has no budget. */
const UNREPORTED = [
  seriesOf('mindmesh_sweep_missing_events', {}, '0+0x120'),
  seriesOf('mindmesh_model_refused_total', { scope: 'day' }, '0+0x120'),
];

const PULL = exampleWebhooks().find(
  ({ event, payload }) => event === 'pull_request' && Object(payload).action === 'opened',
) as Webhook;
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };

describe('the metrics of a mesh that has reviewed a pull request', () => {
  const model = new LLMock({ port: 0 });
  let mesh: DevMesh;
  let end: (() => Promise<void>) | undefined;
  let story: ExplainView;
  let scraped: readonly Series[];

  before(async () => {
    await model.start();
    model.on({ userMessage: /./ }, { content: JSON.stringify(ANSWER) });
    const made = await testMesh({
      env: { OPENAI_API_KEY: 'test' },
      overrides: { model: { baseUrl: `${model.url}/v1`, name: 'little', prices: { input: 1, output: 1 } } },
    });
    ({ mesh, end } = made);
    mesh.startAll();
    await mesh.waitUntilReady();
    const { delivery } = await postWebhook(mesh.url('aggregator'), mesh.secret, PULL);
    story = await settledStory(mesh, delivery);
    assert.equal((await postWebhook(mesh.url('aggregator'), 'another secret', PULL)).status, 403);
    assert.equal((await postWebhook(mesh.url('aggregator'), mesh.secret, PULL, delivery)).status, 200);
    await mesh.client('aggregator').createToken({ name: 'prometheus', role: 'viewer', expiresIn: 90 * 86_400_000 });
    // A node may have checked itself between the refused delivery and the accepted one.
    scraped = await waitFor('no node to report an error', async () => {
      const all = (await Promise.all(mesh.nodes.map(({ name }) => scrape(name)))).flat();
      const errors = all.filter(({ series }) => /^mindmesh_concerns.*"error"/.test(series));
      return errors.every(({ values }) => values.startsWith('0+')) ? all : undefined;
    });
  });
  after(async () => {
    await end?.();
    await model.stop();
  });

  /** Returns the series of a node, with the labels that Prometheus adds, at their present value. */
  async function scrape(node: string): Promise<Series[]> {
    const answer = await fetch(`${mesh.url(node)}/metrics`, { headers: { authorization: `Bearer ${mesh.token}` } });
    const lines = (await answer.text()).split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    return lines.map((line) => {
      const [, name, labels = '', value] = /^(\w+)(?:{(.*)})? (\S+)$/.exec(line) ?? assert.fail(line);
      const all = [`instance="${node}"`, 'job="mindmesh"', ...(labels === '' ? [] : [labels])];
      return { series: `${name}{${all.join(',')}}`, values: `${value}+0x120` };
    });
  }

  it('host / grafana / dashboard / every query is valid, and finds something', () => {
    const queries = dashboardQueries();
    assert.ok(queries.length > 20);
    checkRules({ groups: [{ name: 'panels', rules: queries.map((expr, i) => ({ record: `panel:${i}`, expr })) }] });
    const found = queries.map((query) => ({
      expr: `count(${query}) > bool 0`,
      eval_time: AT,
      exp_samples: [{ labels: '{}', value: 1 }],
    }));
    testRules([], [{ input_series: [...scraped, ...UNREPORTED], promql_expr_test: found }]);
  });

  it('host / grafana / alerts / none fires for a mesh that is well', () => {
    const quiet = alerts.map(([alertname]) => ({ eval_time: AT, alertname, exp_alerts: [] }));
    testRules([RULES], [{ input_series: [...scraped, ...UNREPORTED], alert_rule_test: quiet }]);
  });

  it('host / grafana / alerts / the series for which they fire are those of a node', () => {
    const shapeOf = ({ series }: Series) => {
      const names = [...series.matchAll(/(\w+)="/g)].map(([, label]) => label).filter((label) => label !== 'job');
      return [series.replace(/{.*/, ''), ...names.sort()].join(' ');
    };
    const known = new Set([...scraped, ...UNREPORTED, { series: 'up{instance="",job=""}', values: '' }].map(shapeOf));
    const used = Object.values(ALERT_CASES).flatMap(({ fires, isQuiet }) => [...fires, ...isQuiet].map(shapeOf));
    assert.deepEqual(new Set(used).difference(known), new Set());
  });

  it('host / grafana / transitions / over all nodes, each task is counted once in each state', () => {
    const entered = (state: string) =>
      scraped
        .filter(({ series }) => series.startsWith('mindmesh_task_transitions_total') && series.includes(`"${state}"`))
        .reduce((sum, { values }) => sum + Number.parseFloat(values), 0);
    const { length } = story.tasks;
    assert.ok(length > 0);
    assert.deepEqual(['offered', 'accepted', 'running', 'done'].map(entered), [length, length, length, length]);
  });
});
