import { changeFor } from '../../test/e2e/issue-story.ts';
import { answerCheck } from '../../test/fakes/findings-check.ts';
import type { Asked, Said } from '../../test/support/model-servers/model-server.ts';
import { buildAnswer, DEFECT } from '../reviews/scripted-answers.ts';

/** The reviewer reports a defect in this file, whenever it is part of the change. */
export const FLAWED = { 'src/first.js': 'export const first = (items) => items[0].name;\n' } as const;
/** In a change, this makes the reviewer use each tool of the repository once. */
export const EXPLORE = 'exploreTheRepository();';
/** In an issue, this makes the developer run a command. */
export const TRY = 'Run the tests first.';
export const REPLY = 'The list can be empty after a refund.';
export const DIAGNOSIS = 'The database is unreachable.';

const CALLS = Object.entries({
  search_code: { query: 'retry a failed request' },
  grep: { pattern: 'setTimeout' },
  list_paths: {},
  read_file: { path: 'src/total.js' },
  line_history: { path: 'src/total.js', line: 1 },
}).map(([name, args]) => ({ name, arguments: JSON.stringify(args) }));

const COMMAND = { name: 'run_command', arguments: JSON.stringify({ command: 'node --test', keepChanges: false }) };

const [CODE, TEST] = Object.entries(changeFor('rebate')).map(([path, code]) => ({ path, code, edits: [] }));
const FIX = { path: 'src/first.js', search: '[0].name', replace: '[0]?.name' };
const FAILING_TEST = {
  path: 'test/first.test.js',
  name: 'empty',
  code: "import assert from 'node:assert/strict';\nimport { test } from 'node:test';\nimport { first } from '../src/first.js';\n\ntest('empty', () => assert.doesNotThrow(() => first([])));\n",
};

/** Answers every general in the form that it asks for. */
export function answer({ text, tools, schema, isToldResults }: Asked): Said {
  if (text.includes(EXPLORE) && tools.includes('search_code') && !isToldResults) return { calls: CALLS };
  if (text.includes(TRY) && tools.includes(COMMAND.name) && !isToldResults) return { calls: [COMMAND] };
  const isFlawed = text.includes('You are code-review-general') && text.includes('items[0].name');
  const findings = isFlawed ? [{ ...DEFECT, severity: 'high', where: 'src/first.js', line: 1 }] : [];
  return { value: JSON.parse(buildAnswer({ schema }, findings, chooseFields(text, Object(schema?.properties)))) };
}

function chooseFields(text: string, form: object): object {
  if ('wants' in form) {
    const files = [{ path: CODE?.path, action: 'create', what: 'The rebate.' }];
    return { kind: 'feature', files, tests: [{ path: TEST?.path, what: 'Its test.' }] };
  }
  if ('commitMessage' in form) return { files: [CODE], tests: [TEST], commitMessage: 'Add a rebate' };
  if ('verdicts' in form) return answerCheck(text, () => ({ duplicateOf: null, isFixWrong: null }));
  if ('verdict' in form && 'test' in form) return { verdict: 'test', test: FAILING_TEST, fix: [FIX] };
  const isTriage = text.includes('You are triage-general');
  return { needs_clarification: false, reply: REPLY, isRemarkWrong: false, ...(isTriage && { summary: DIAGNOSIS }) };
}
