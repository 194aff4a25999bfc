// Needs its own process: see `countSteps`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCommands } from '../../../../roles/policy/commands.ts';
import { countSteps } from '../../../support/count-steps.ts';

/** Anybody may write these below an issue: up to 65 536 characters. */
const HOSTILE: readonly string[] = [
  ...['[', '![', '[a](', '[a][', '](', '<a b="', '<!-- ', '<', '`', '`a``b', '*a ', '_a', '*'.repeat(64), '~~a ', '\\'],
  ...[
    '> ',
    '- ',
    '- a\n',
    '  - a\n',
    '1. ',
    '[a]: b\n',
    '[^a]: b\n',
    '```\n',
    'a\n',
    '#\n',
    'a\n===\n',
    '<div>\n\n',
    '<code>',
  ],
  ...['|a|b|\n|-|-|\n', 'x|y\n-|-\n', '/mindmesh\n', '/mindmesh ok ', ' ', '\t', '\n'],
];
test('policy / commands / four times the text takes about four times the steps', async () => {
  const read = (piece: string, length: number) => () =>
    void parseCommands(`/mindmesh why\n${piece.repeat(length / piece.length)}\n/mindmesh ok`);
  const steps = await countSteps([2_000, 8_000].flatMap((length) => HOSTILE.map((piece) => read(piece, length))));
  for (const [at, piece] of HOSTILE.entries()) {
    const [short = 0, long = 0] = [steps[at], steps[at + HOSTILE.length]];
    assert.ok(short > 0 && long < Math.max(short, 5_000) * 5, `${JSON.stringify(piece)}: ${short} steps, then ${long}`);
  }
});
