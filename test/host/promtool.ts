import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CounterName, GaugeName, MetricLabels } from '../../roles/ports/metrics.ts';
import { needTool } from './need.ts';

/** Values a minute apart: https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/#series */
export interface Series {
  readonly series: string;
  readonly values: string;
}

/** Returns a series of the product; one with another name or other labels does not compile. */
export function seriesOf<N extends CounterName | GaugeName>(name: N, labels: MetricLabels<N>, values: string): Series {
  const text = Object.entries({ instance: 'node-1', ...labels }).map(([label, value]) => `${label}="${value}"`);
  return { series: `${name}{${text.join(',')}}`, values };
}

/** Fails with what promtool says against the rules. */
export function checkRules(rules: object): void {
  withFile(rules, (file) => promtool('check', 'rules', file));
}

/** Evaluates rules and queries against series that last two hours, without a server. */
export function testRules(ruleFiles: readonly string[], tests: readonly object[]): void {
  const common = { interval: '1m' };
  const content = { rule_files: ruleFiles, tests: tests.map((each) => ({ ...common, ...each })) };
  withFile(content, (file) => promtool('test', 'rules', file));
}

function withFile(content: object, use: (file: string) => void): void {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-promtool-'));
  const file = join(dir, 'rules.yaml');
  try {
    // JSON is also YAML.
    writeFileSync(file, JSON.stringify(content));
    use(file);
  } finally {
    rmSync(dir, { recursive: true });
  }
}

function promtool(...args: readonly string[]): void {
  needTool('promtool');
  const { status, stdout, stderr } = spawnSync('promtool', args, { encoding: 'utf8' });
  assert.equal(status, 0, `promtool ${args.join(' ')}: ${stdout}${stderr}`);
}
