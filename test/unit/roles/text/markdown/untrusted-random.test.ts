import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt from 'markdown-it';
import { type DefaultTreeAdapterTypes, parseFragment } from 'parse5';
import { cleanMarkdown } from '../../../../../roles/text/markdown/untrusted.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { SEED } from '../../../../support/seeded-data.ts';

/** Texts in a run; each has about four words. */
const TEXTS = 2_000;

/** Everything that Markdown or HTML may hide something with, whole and in parts. */
const PIECES = [
  ...['\n', '\n', '\n\n', ' ', '#', '*', '~~', '|', '\n|x|\n|-|\n', '\\', '&lt;', '"', "'", '(', ')', '='],
  ...['\n> ', '> ', '\n- ', '- ', '\n1. ', '\n  ', '\n\n    ', '\n\n\t'],
  ...['`', '`', '``', '```', '```\n', '~~~\n', '<http://x.example>', '<', '>', '<u'],
  ...['<!--', '-->', '--', '<?', '?>', '<!X y>', '<![CDATA[', ']]>'],
  ...['<b>', '</b>', '<b title="', "<p title='", '">', "'>", '<div>', '\n<div>\n', '</div>', '<pre>\n', '</pre>'],
  ...['<title>', '</title>', '<script a="', '\n<style>', '</style>'],
  ...['[', '](u', '](u "', '")', '![', '][r]', '\n[r]: u ', '\n[r]: u "', '"\n'],
];

test('policy / untrusted / what markdown-it and a browser hide is never left', () => {
  const random = seeded(SEED);
  let [shown, kept] = [0, 0];
  for (let i = 0; i < TEXTS; i++) {
    const { text, words } = randomText(random);
    const [seen, left] = [seenBy(text), cleanMarkdown(text, 'acme/app').value];
    for (const word of words) {
      const isSeen = seen.includes(word);
      const isLeft = left.includes(word);
      assert.ok(
        isSeen || !isLeft,
        `SEED=${SEED}: ${word} of ${JSON.stringify(text)} is hidden, and left in ${JSON.stringify(left)}`,
      );
      if (isSeen) shown += 1;
      if (isSeen && isLeft) kept += 1;
    }
  }
  // In doubt something goes that could be seen.
  assert.ok(kept > 0.97 * shown, `SEED=${SEED}: of ${shown} words that people see only ${kept} are left`);
});

/** What starts a block in a quote or list, and what continues it. */
const CONTAINERS = [
  ['> ', '> '],
  ['- ', '  '],
  ['1. ', '   '],
] as const;

test('policy / untrusted / code stays unchanged in any lists and quotes', () => {
  const random = seeded(SEED);
  for (let i = 0; i < TEXTS / 4; i++) {
    const code = `x${randomText(random).text}`.split('\n');
    let lines =
      random() < 0.5
        ? ['~~~~~~~~~~~~~~~~~~~~~~~~', ...code, '~~~~~~~~~~~~~~~~~~~~~~~~']
        : code.map((line) => `    ${line}`);
    for (let depth = Math.floor(random() * 4); depth > 0; depth--) {
      const [first, next] = CONTAINERS[Math.floor(random() * CONTAINERS.length)] ?? CONTAINERS[0];
      lines = ['a', '', ...lines].map((line, at) => (at === 0 ? first : next) + line);
    }
    const text = lines.join('\n');
    for (const repository of ['acme/app', 'git.example.com/acme/app'])
      assert.equal(cleanMarkdown(`${text}\n\n<!-- b -->`, repository).value, `${text}\n\n`, `SEED=${SEED}`);
  }
});

function randomText(random: () => number): { text: string; words: string[] } {
  const words: string[] = [];
  let text = '';
  for (let pieces = 2 + Math.floor(random() * 9); pieces > 0; pieces--) {
    text += PIECES[Math.floor(random() * PIECES.length)];
    if (random() > 0.7) continue;
    const word = `w${words.length}w`;
    words.push(word);
    text += word;
  }
  return { text, words };
}

const markdown = new MarkdownIt({ html: true });
// The name of a language is kept: GitHub colours the code by it.
markdown.renderer.rules.fence = (tokens, at) => {
  const { info = '', content = '' } = tokens[at] ?? {};
  return markdown.utils.escapeHtml(`${/^[\w+#.-]{0,40}/.exec(info.trim())?.[0]} ${content}`);
};

// As GitHub's tag filter: every such tag in a block, but only the beginning of an inline tag.
const FILTERED = '<(?=/?(?:title|script|style)(?:\\s|/?>))';
markdown.renderer.rules.html_block = (tokens, at) =>
  tokens[at]?.content.replace(new RegExp(FILTERED, 'g'), '&lt;') ?? '';
markdown.renderer.rules.html_inline = (tokens, at) =>
  tokens[at]?.content.replace(new RegExp(`^${FILTERED}`), '&lt;') ?? '';

/** Returns what a browser shows of a text, and the addresses of its links and images, which are kept. */
function seenBy(text: string): string {
  return textOf(parseFragment(markdown.render(text)));
}

function textOf(node: DefaultTreeAdapterTypes.Node): string {
  if (node.nodeName === '#text') return 'value' in node ? node.value : '';
  const addresses = 'attrs' in node ? node.attrs.filter(({ name }) => name === 'href' || name === 'src') : [];
  const children = 'childNodes' in node ? node.childNodes.map(textOf) : [];
  return [...addresses.map(({ value }) => markdown.normalizeLinkText(value)), ...children].join('');
}
