import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markForChat } from '../../../../../agents/runtime/outputs/chat.ts';
import { type Analysis, createNoteAnalysis } from '../../../../../roles/general/workflow/analysis.ts';

test('chat / NO_REPLY hides neither a finding nor an incomplete answer', () => {
  const silent: Analysis = { ...createNoteAnalysis('**NO_REPLY**'), engine: 'model' };
  const posted = (changes: Partial<Analysis>): string | undefined => {
    const { passed, answer } = markForChat({ ...silent, ...changes }, { title: 'Watch' });
    return passed === undefined ? answer.summary : undefined;
  };
  const finding = { severity: 'low', title: 'The disk fills', detail: '90%' } as const;
  assert.equal(posted({}), undefined);
  assert.equal(posted({ answer: { ...silent.answer, findings: [finding] } }), finding.title);
  assert.equal(posted({ incomplete: { state: 'partial', cause: 'limits' } }), 'No findings so far.');
});
