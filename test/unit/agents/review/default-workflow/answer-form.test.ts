import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAnswerForm } from '../../../../../agents/review/default-workflow/answer-form.ts';
import { ManifestSchema } from '../../../../../protocols/manifest.ts';
import { toFormJsonSchema } from '../../../../../roles/models/form-schema.ts';

const MANIFEST = ManifestSchema.parse({
  name: 'reader',
  title: 'Reader',
  specialisations: ['reading'],
  looksAt: ['x'],
});
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };

test('general / answer form / `settled` is required in the schema, but an answer without it settles nothing', () => {
  const form = getAnswerForm(MANIFEST, { settles: true });
  assert.deepEqual(form.schema.parse(ANSWER).settled, []);
  assert.deepEqual(form.schema.parse({ ...ANSWER, settled: ['a1b2c3'] }).settled, ['a1b2c3']);
  const { required } = toFormJsonSchema(form) as { readonly required: readonly string[] };
  assert.ok(required.includes('settled'));
});

test('general / answer form / a review may decide on the rollout, and need not', () => {
  const read = (rollout?: string) => getAnswerForm(MANIFEST).schema.parse({ ...ANSWER, rollout }).rollout;
  assert.deepEqual(['hold', 'watch', undefined].map(read), ['hold', undefined, undefined]);
});

test('general / answer form / has no fields for lines where there are none, but accepts them', () => {
  const form = getAnswerForm(MANIFEST, { hasLines: false });
  assert.doesNotMatch(JSON.stringify(toFormJsonSchema(form)), /line|replacement|kind/i);
  const finding = { severity: 'low', title: 'Vague', detail: 'No version.' };
  const findings = [{ ...finding, line: null, endLine: 2, replacement: '', kind: 'defect' }];
  assert.deepEqual(form.schema.parse({ ...ANSWER, findings }).findings, [finding]);
});
