import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trackFailedReads } from '../../../../../agents/review/default-workflow/unchecked.ts';

test('unchecked / a failed read counts until the same target is read, and a missing file does not', () => {
  const calls = [
    { tool: 'grep', arguments: '{"pattern":"("}', outcome: 'refused', isFailure: true, said: 'bad pattern' },
    { tool: 'grep', arguments: '{"pattern":"a"}', outcome: 'done' },
    { tool: 'line_history', arguments: '{"path":"a"}', outcome: 'refused', isFailure: true, said: 'no clone' },
    { tool: 'read_file', arguments: '{"path":"a"}', outcome: 'failed', said: 'forbidden' },
    { tool: 'read_file', arguments: '{"path":"b"}', outcome: 'done' },
    { tool: 'read_file', arguments: '{"path":"c"}', outcome: 'refused', said: 'missing' },
    { tool: 'list_paths', arguments: '', outcome: 'failed', said: 'forbidden' },
    { tool: 'list_paths', arguments: '{}', outcome: 'done' },
  ];
  const actions = calls.map((payload) => ({ type: 'tool', name: 'call', payload }));
  assert.deepEqual(Object.values(trackFailedReads({}, actions)), ['line_history: no clone', 'read_file: forbidden']);
});
