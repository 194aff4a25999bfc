import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { EVENT_NAMES } from '../../../../protocols/definitions/events.ts';
import { computeDigest } from '../../../../protocols/ids.ts';
import { OUTPUT_KINDS, TOOL_NAMES } from '../../../../protocols/manifest.ts';
import { MIN_CATCH_UP_MS, type RouteSchedule } from '../../../../protocols/work/cron.ts';
import { markdown, parse } from './parsing.ts';

/** The same digests from the parser of 59284aba, for the files that it accepts. Never updated. */
const RELEASED = new URL('../../../golden/general-files-59284aba.json', import.meta.url);

const TRIGGERS = [
  ...['pull_request', 'issue', 'ci_failed', 'alert', 'question', 'manual', '[needs_attention, issue_commented]'],
  '{ schedule: "@daily", timeZone: Europe/Berlin }',
  '{ schedule: "@daily", repositories: acme/* }',
  '{ events: pr_merged, paths: [src/], branches: main }',
  '{ labels: bug, repositories: ["*", backups] }',
  '{ events: alert, labels: team=db }',
  '{ command: explain }',
];
const SETTINGS = [
  ...OUTPUT_KINDS.map((output) => `output: ${output}`),
  ...['where: each-cluster', 'where: [eu, us]', 'trust: owner', 'approval: comment', 'incidents: on'],
  ...['tools: ask_general', 'data: { type: object }', 'output: label\nlabels: bug'],
];
const FILES = [
  ...EVENT_NAMES.map((event) => `when: ${event}`),
  ...TOOL_NAMES.map((tool) => `when: [issue, alert]\ntools: ${tool}`),
  ...TRIGGERS.flatMap((when) => SETTINGS.map((setting) => `when: ${when}\n${setting}`)),
];

/** That release wrote its default into every schedule, after the prompt. */
function withCatchUp(key: string, value: unknown): unknown {
  if (key !== 'schedule') return value;
  const { cron, timeZone, ask, ...rest } = value as RouteSchedule;
  return { cron, timeZone, ask, catchUp: MIN_CATCH_UP_MS, ...rest };
}

test('definitions / 59284aba / its files keep their manifest and routes, and all others need a feature', () => {
  const digests = FILES.flatMap((text) =>
    parse({ 'a.md': markdown(text) })
      .definitions.generals.filter(({ needs }) => needs === undefined)
      .map(({ manifest, routes, clusters }) => [
        text,
        computeDigest([JSON.stringify([manifest, routes, clusters], withCatchUp)], 8),
      ]),
  );
  assert.deepEqual(Object.fromEntries(digests), JSON.parse(readFileSync(RELEASED, 'utf8')));
});
