import assert from 'node:assert/strict';
import test from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { formatPrettyLine } from '../../../../../daemon/adapters/runtime/log-line.ts';

const entry = {
  level: 'info',
  time: new Date(2026, 11, 22, 14, 5, 9).toISOString(),
  pid: 7,
  node: 'n1',
  msg: 'listening',
};
const line = (more: object) => stripVTControlCharacters(formatPrettyLine(`${JSON.stringify({ ...entry, ...more })}\n`));

const CASES: readonly (readonly [what: string, more: object, expected: string])[] = [
  ['a message', {}, '14:05:09 listening\n'],
  ['its facts', { surface: 'general', port: 8080 }, '14:05:09 listening  surface=general  port=8080\n'],
  ['a level other than info', { level: 'warn', msg: 'slow' }, '14:05:09 warn slow\n'],
  ['an error', { error: { message: 'no room', stack: 'at x' } }, '14:05:09 listening  error=no room\n'],
  ['a text of several lines', { problem: 'one\ntwo' }, '14:05:09 listening  problem=one two\n'],
  ['a list', { roles: ['general'] }, '14:05:09 listening  roles=["general"]\n'],
];

for (const [what, more, expected] of CASES) {
  test(`log line / ${what}`, () => assert.equal(line(more), expected));
}

test('log line / what is no JSON stays', () => assert.equal(formatPrettyLine('Killed\n'), 'Killed\n'));
