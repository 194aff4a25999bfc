import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMMANDS } from '../../../daemon/commands/cli/commands.ts';
import { blocksOf } from '../../journeys/manual.ts';
import { PAGES, read } from './pages.ts';

/** A command in backticks or in a block of commands, with up to two words after `mindmesh`. */
const CALL = /(?:^ *|`)mindmesh ([a-z]+)(?: ([a-z]+))?/gm;
const NAMES = new Set(COMMANDS.map(({ name }) => name));
/** `runs logs` makes `runs` a group; `runs` and `explain` also stand alone. */
const GROUPS = new Set([...NAMES].flatMap((name) => (name.includes(' ') ? [name.split(' ')[0]] : [])));
/** The name of a check at GitHub. */
const NO_COMMANDS = new Set(['settings']);

/** Prose starts lines with the product's name too. */
function codeOf(text: string): string {
  return [...blocksOf(text, 'sh'), ...(text.match(/`mindmesh .*?`/g) ?? [])].join('\n');
}

function isCommand(first: string, second: string | undefined): boolean {
  if (second !== undefined && NAMES.has(`${first} ${second}`)) return true;
  return NAMES.has(first) || (second === undefined && GROUPS.has(first)) || NO_COMMANDS.has(first);
}

test('docs / commands / every command that a page names exists', () => {
  const calls = PAGES.flatMap((page) => [...codeOf(read(page)).matchAll(CALL)].map((call) => ({ page, call })));
  assert.ok(calls.length > 50);
  const missing = calls.filter(({ call: [, first = '', second] }) => !isCommand(first, second));
  assert.deepEqual(
    missing.map(({ page, call: [text] }) => `${page}: ${text.trim()}`),
    [],
  );
});
