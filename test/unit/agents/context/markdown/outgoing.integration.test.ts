import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt, { type Token } from 'markdown-it';
import {
  renderBlocks,
  renderCode,
  renderIndented,
  renderInline,
  truncateMarkdown,
} from '../../../../../agents/context/markdown/outgoing.ts';
import { EffectKeySchema } from '../../../../../protocols/effects/effects.ts';
import { parseEffectKey, parseHops, withMarker } from '../../../../../protocols/effects/marker.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { hostileComment, OWN_LINK } from '../../../../fakes/hostile-markdown.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { SEED } from '../../../../support/seeded-data.ts';

const MARKDOWN = new MarkdownIt({ html: true, linkify: true });
const MARKER = { hops: 2, key: EffectKeySchema.parse('mm-0123456789abcdef0123') };

function tokensOf(markdown: string): Token[] {
  return MARKDOWN.parse(markdown, {}).flatMap((token) => [token, ...(token.children ?? [])]);
}

function contentsOf(markdown: string, type: 'fence' | 'code_inline'): string[] {
  return tokensOf(markdown).flatMap((token) => (token.type === type ? [token.content] : []));
}

function suggestionsIn(markdown: string): number {
  return tokensOf(markdown).filter(({ info }) => /suggestion/i.test(info)).length;
}

/** Returns what a token does beyond showing text. */
function harmOf(token: Token, previous?: Token): string | undefined {
  const { type, content, markup } = token;
  if (type === 'image') return 'an image';
  if (type.startsWith('html_') && !/^<\/?sub>$/.test(content)) return `the HTML ${content}`;
  if (type === 'link_open' && markup !== 'linkify' && token.attrGet('href') !== OWN_LINK) return 'a link';
  const isProse = type === 'text' && previous?.type !== 'link_open';
  return isProse ? /(?<![a-z\d])@octocat|#7|GH-7/.exec(content)?.[0] : undefined;
}

test('general / outgoing / wherever a text is put or cut, a parser finds nothing but prose and code in it', () => {
  const random = seeded(SEED);
  let baitInCode = 0;
  for (let i = 0; i < 3_000; i++) {
    const comment = hostileComment(random);
    const where = `SEED=${SEED}: ${JSON.stringify(comment)}`;
    const tokens = tokensOf(`${comment}\n\nThe end.`);
    for (const [at, token] of tokens.entries()) assert.equal(harmOf(token, tokens[at - 1]), undefined, where);
    assert.equal(tokens.findLast(({ type }) => type === 'text')?.content, 'The end.', where);
    assert.equal(parseHops(comment), 0, where);
    assert.ok(comment.isWellFormed(), where);
    if (/@octocat|<img/.test(comment)) baitInCode += 1;
  }
  assert.ok(baitInCode > 500, `only ${baitInCode} comments had bait in their code`);
});

const CODE = [
  '  const sum = rows[0][1] + this.#offset;',
  "import { Money } from '@acme/money'; // see #7",
  '\tconst all: Array<number> = handlers[0](![a || b]);  ',
  '#include <stdio.h>',
  'echo `date` \\| tee ~~~ &lt; <!-- note -->',
];
const BLOCK = `${CODE.join('\n')}\n\n\`\`\`\nnested\n\`\`\`\n`;
const prefixed = (text: string, prefix: string) => text.replaceAll(/^/gm, prefix);
const WRITTEN = {
  'a fence': `Use this:\n\`\`\`\`suggestion\n${BLOCK}\`\`\`\`\nThanks @octocat.`,
  'a fence of tildes': `~~~suggestion\n${BLOCK}~~~`,
  'a list': `1. Use this:\n${prefixed(`\`\`\`\`suggestion\n${BLOCK}\`\`\`\``, '    ')}\n\n    Thanks @octocat.`,
  'a quote': prefixed(`~~~suggestion\n${BLOCK}~~~`, '> '),
  'lines that end in CRLF': `~~~suggestion\n${BLOCK}~~~`.replaceAll('\n', '\r\n'),
};
for (const [id, text] of Object.entries(WRITTEN)) {
  test(`general / outgoing / a suggestion in a text becomes plain code, byte for byte: ${id}`, () => {
    assert.deepEqual(contentsOf(renderBlocks(text, maskSecrets), 'fence'), [BLOCK]);
    assert.equal(suggestionsIn(renderBlocks(text, maskSecrets)), 0);
    assert.doesNotMatch(MARKDOWN.render(renderBlocks(text, maskSecrets)), /@octocat|<code>Thanks/);
    assert.equal(renderBlocks(renderBlocks(text, maskSecrets), maskSecrets), renderBlocks(text, maskSecrets));
  });

  test(`general / outgoing / a block stays byte for byte within a list item: ${id}`, () => {
    const list = `- First\n${renderIndented(text, maskSecrets)}\n- Second`;
    assert.deepEqual(contentsOf(list, 'fence'), [BLOCK]);
    assert.ok(tokensOf(list).every(({ type, level }) => type !== 'fence' || level === 2));
  });
}

test('general / outgoing / indented code stays byte for byte', () => {
  assert.equal(
    renderBlocks('Use:\n\n    @login_required\n    def a(): pass', maskSecrets),
    'Use:\n\n```\n@login_required\ndef a(): pass\n```',
  );
});

for (const line of CODE.map((each) => each.trim())) {
  test(`general / outgoing / a span stays byte for byte: ${line}`, () => {
    const text = `Take \`\` ${line} \`\`, @octocat.`;
    for (const markdown of [
      renderBlocks(text, maskSecrets),
      `**${renderInline(text, maskSecrets)}**`,
      renderCode(line, maskSecrets),
      renderInline(`\`\`\`js\n${line}\n\`\`\``, maskSecrets),
    ]) {
      assert.deepEqual(contentsOf(markdown, 'code_inline'), [line]);
    }
  });
}

test('general / outgoing / a span may go on in the next line, and have bars in a table', () => {
  assert.deepEqual(contentsOf(renderBlocks('Call `a[0](b,\nc)` and `@d`.', maskSecrets), 'code_inline'), [
    'a[0](b, c)',
    '@d',
  ]);
  assert.deepEqual(contentsOf(renderBlocks('| a |\n|---|\n| `@b || c` |', maskSecrets), 'code_inline'), ['@b || c']);
});

test('general / outgoing / prose reads as it was written', () => {
  const text = 'A ` and a [ in x<y, @octocat, #7 and [a](b) \\';
  assert.equal(
    MARKDOWN.renderInline(renderInline(text, maskSecrets)).replaceAll('\u200b', ''),
    text.replace('<', '&lt;'),
  );
});

const SPOILT = {
  'has no end': '```suggestion\nconst a = [1,',
  'has a secret': `\`\`\`suggestion\nconst a = 'ghp_${'a'.repeat(36)}';\n\`\`\``,
  'has the placeholder of a secret': "```Suggestion\nconst a = '[a GitHub token]';\n```",
  'has a marker': `\`\`\`suggestion\nconst a = 1;\n${withMarker('', MARKER)}\n\`\`\``,
};
for (const [id, text] of Object.entries(SPOILT)) {
  test(`general / outgoing / a suggestion that ${id} is shown, but cannot be committed`, () => {
    assert.equal(suggestionsIn(renderBlocks(text, maskSecrets)), 0);
    assert.match(contentsOf(renderBlocks(text, maskSecrets), 'fence').join(), /^const a = /);
  });
}

test('general / outgoing / a marker in code is no marker', () => {
  const marker = withMarker('', MARKER).trim();
  for (const markdown of [
    renderBlocks(`\`\`\`\n${marker}`, maskSecrets),
    renderInline(`\`${marker}\``, maskSecrets),
    renderIndented(`\t${marker}`, maskSecrets),
    renderCode(marker, maskSecrets),
  ]) {
    assert.deepEqual([parseHops(markdown), parseEffectKey(markdown)], [0, undefined]);
    assert.ok(markdown.replaceAll('\u200b', '').includes(marker));
  }
});

test('general / outgoing / a diagram is shown as its code, because it could load an image', () => {
  assert.equal(renderBlocks('```mermaid\ngraph TD\n```', maskSecrets), '```\ngraph TD\n```');
});

test('general / outgoing / a cut at any length keeps the limit, whole characters and whole lines of code', () => {
  const lines = ['one(@a);', 'two(#1);', 'three(<b>);'];
  const block = (language: string) => `\`\`\`${language}\n${lines.join('\n')}\n\`\`\``;
  const text = `👩‍👩‍👧👩‍👩‍👧 See \`@a b c\` now.\n\n- Item\n${renderIndented(block('js'), maskSecrets)}\n\n${block('suggestion')}\n\nThe last words.`;
  assert.equal(truncateMarkdown(text, text.length), text);
  for (let max = 1; max < text.length; max++) {
    const cut = truncateMarkdown(text, max);
    assert.ok(cut.length <= max && cut.endsWith('…'), cut);
    assert.doesNotMatch(cut.replaceAll('👩‍👩‍👧', ''), /[\u200d\p{Extended_Pictographic}\p{Surrogate}]/u);
    assert.equal(cut.includes('See `'), cut.includes('`@a b c`'));
    for (const { info, content } of tokensOf(cut).filter(({ type }) => type === 'fence')) {
      const kept = content.split('\n').slice(0, -1);
      assert.deepEqual(kept, info === 'suggestion' ? lines : lines.slice(0, kept.length), cut);
    }
  }
  assert.match(truncateMarkdown(text, 84), /two\(#1\);\n {2}```\n\n…$/);
});

test('outgoing / characters that control or reorder text are shown, and a suggestion with them cannot be committed', () => {
  const text = renderBlocks('if \u202eadmin\u001b `a\u2066b`\n```suggestion\nx = 1; // \u202e\u009b\n```', maskSecrets);
  assert.equal(text, 'if \\u202eadmin\\u001b `a\\u2066b`\n\n```\nx = 1; // \\u202e\\u009b\n```');
  assert.equal(renderInline('שלום\u200f 1', maskSecrets), 'שלום\u200f 1');
});

test('outgoing / a URL keeps the anchor of its line', () => {
  assert.equal(renderInline('https://git.test/a.js#L2 for #2', String), 'https://git.test/a.js#L2 for #\u200b2');
});
