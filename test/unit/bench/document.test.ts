import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readKept } from '../../../bench/report/keep-report.ts';
import { putResults, renderResults } from '../../../bench/report/render.ts';
import { renderFigures } from '../../../bench/report/render-figures.ts';

const FIGURE = /\d+(?: \d{3})*(?:\.\d+)?/g;

test('bench / document / every figure of the README also stands in docs/performance.md', async () => {
  const kept = await readKept();
  const figures = new Set(renderFigures(kept).match(FIGURE));
  assert.ok(figures.size >= 7);
  assert.deepEqual([...figures.difference(new Set(renderResults(kept, 'manual').match(FIGURE)))], []);
});

test('bench / document / baselines and profiles are in bench/README.md, and not in the manual', async () => {
  const kept = await readKept();
  for (const detail of [/\| bare \|/, /\| least \|/, /Processor time of mindmesh per/, /compiled code/]) {
    assert.match(renderResults(kept, 'details'), detail);
    assert.doesNotMatch(renderResults(kept, 'manual'), detail);
  }
});

test('bench / document / a page without the marks is refused', () => {
  assert.throws(() => putResults('# Performance\n', ''), /lacks the line <!-- results/);
});

test('bench / document / a report stands with its command and the machine it was measured on', () => {
  const text = renderResults(
    {
      latency: {
        case: 'latency',
        events: 1_000,
        everyMs: 10,
        bytes: 1_024,
        acknowledgedToOrchestrator: { p50: 3.21, p99: 9.8 },
        appendToAcknowledged: { p50: 0.5, p99: 2 },
        machine: {
          node: 'v26.0.0',
          kernel: '6.1',
          cpus: 2,
          model: 'A processor',
          memoryGib: 24,
          load: 0.5,
          date: '2026-01-01',
        },
      },
    },
    'details',
  );
  assert.match(text, /^Measured on 2 × A processor, 24 GiB, Node v26\.0\.0:\n\n## Latency to the orchestrator\n/);
  assert.match(text, /^`npm run bench -- latency`: 1 000 events/m);
  assert.match(text, /synced at the orchestrator \| 3\.21 \/ 9\.80 \|/);
  assert.match(text, /\*2026-01-01\*$/);
});
