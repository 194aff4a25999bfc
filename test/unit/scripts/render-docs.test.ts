import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ERRORS } from '../../../protocols/errors.ts';
import { METRICS } from '../../../roles/ports/metrics.ts';
import { renderErrors, renderMetrics } from '../../../scripts/generate/render/docs.ts';

const pages = [
  { file: 'errors.md', text: renderErrors(), script: 'generate/errors', names: Object.keys(ERRORS) },
  { file: 'metrics.md', text: renderMetrics(), script: 'generate/metrics', names: Object.keys(METRICS) },
];

for (const { file, text, script, names } of pages) {
  test(`scripts / docs / ${file} is what the source says (renew: node scripts/${script}.ts)`, () => {
    assert.equal(readFileSync(join(import.meta.dirname, '../../../docs', file), 'utf8'), text);
  });

  test(`scripts / docs / ${file} has one entry for each name`, () => {
    const entries = text.match(/(?<=^(?:\||###) `)[^`]+/gm) ?? [];
    assert.deepEqual(entries.toSorted(), names.toSorted());
  });
}
