// Needs its own process: see `countSteps`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cleanMarkdown } from '../../../../../roles/text/markdown/untrusted.ts';
import { countSteps } from '../../../../support/count-steps.ts';

/** Texts that make careless readers try for ever. */
const HOSTILE: Readonly<Record<string, string>> = {
  'openings of comments': '<!-- ',
  'openings of tags': '<a ',
  'openings of tags with quotes': '<a b="',
  'openings of tags with both quotes': `<a b='<a b="`,
  'hidden elements': '<p hidden>',
  'openings of images': '![',
  'openings of links': '[a](',
  'openings of titles': '[a](b "',
  'closings of brackets': '](',
  backticks: '`a``b```c',
  'openings of code': '\\`` ',
  definitions: '[a]: b "\n',
  'openings of labels': '[\n',
  footnotes: '[^a]: b\n',
  quotes: '> ',
  fences: '```\n',
  declarations: '<!x ',
  instructions: '<? ',
  'tag characters': '\u{e0068}\u{e0069}',
  entities: '&#x200b',
  joiners: '👩\u200d',
  'blank lines': ' \n',
};

test('policy / untrusted / four times the text takes about four times the steps', async () => {
  const pieces = Object.entries(HOSTILE).flatMap(([what, piece]) => [
    { what, text: (length: number) => `x ${piece.repeat(length / piece.length)}` },
    { what: `${what} in HTML`, text: (length: number) => `<div>\n${piece.repeat(length / piece.length)}` },
  ]);
  const steps = await countSteps(
    [2_000, 8_000].flatMap((length) =>
      pieces.map(
        ({ text }) =>
          () =>
            void cleanMarkdown(text(length)),
      ),
    ),
  );
  for (const [at, { what }] of pieces.entries()) {
    const [short = 0, long = 0] = [steps[at], steps[at + pieces.length]];
    assert.ok(short > 0 && long < Math.max(short, 5_000) * 5, `${what}: ${short} steps, then ${long}`);
  }
});

const KB = 1_024;
const fill = (piece: string, kilobytes: number) => piece.repeat((kilobytes * KB) / piece.length);

/** Each takes a parser quadratic time, or multiplies the text. */
const REFUSED: Readonly<Record<string, string>> = {
  'quotes that each read the rest': `${fill('> # a\nb\n', 4)}${fill('>\n', 60)}|`,
  'unclosed instructions': `a ${fill('<?', 64)}`,
  'nested elements': fill('<div>', 64),
  'an attribute that every paragraph repeats': `<p><b a="${fill('a', 32)}">${fill('<p>abcdefghijklmnopqrstuvwxyz', 32)}`,
  'an address that many links repeat': `[a]: ${fill('b', 32)}\n\n${fill('[a]', 32)}`,
  'nested images': `${'!['.repeat(30)}${fill('a*', 64)}${'](a)'.repeat(30)}`,
};

for (const [what, text] of Object.entries(REFUSED)) {
  test(`policy / untrusted / 64 kB of ${what} are refused`, () => {
    const { value, removed } = cleanMarkdown(text);
    assert.deepEqual([value, removed.unparsed], ['', 1]);
  });
}

test('policy / untrusted / 64 kB of a list, a table or code are not refused', () => {
  const texts = [
    fill('- [ ] Fix the `<cart>`\n', 64),
    `| a | b |\n|---|---|\n${fill('| 1 | 2 |\n', 64)}`,
    `~~~\n${fill('<a>\n', 64)}~~~`,
  ];
  for (const text of texts) assert.deepEqual(cleanMarkdown(text), { value: text, removed: {} });
});
