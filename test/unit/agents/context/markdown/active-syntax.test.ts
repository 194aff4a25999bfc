import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt from 'markdown-it';
import { defusePlain, renderDescription } from '../../../../../agents/context/markdown/commit-text.ts';
import { renderBlocks, renderInline, renderSuggestion } from '../../../../../agents/context/markdown/outgoing.ts';
import { stripHtmlComments } from '../../../../../protocols/effects/marker.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { SEED } from '../../../../support/seeded-data.ts';

const MARKDOWN = new MarkdownIt({ html: true });
const REPOSITORY = 'git.test/Acme/app';
const PACKAGE = '@babel/core@7';
const ISSUE = 'https://git.test/acme/app/issues/7';
const URLS = [ISSUE, 'https://npm.test/package/@types/node', 'https://a.test/__init__.py#7', 'http://a.test/#!7?a=@b'];
const SPANS = ['`npm i -D @types/node`', '`a[0] #7 !7`', '`__init__(**kwargs)`', '`/lgtm`'];
const WORDS = [
  ...[` ${PACKAGE}`, '@ACME/team', '@ada/'],
  ...['@ada', '@acme/team', '#7', '!7', 'GH-7', 'acme/app#7', 'fixes', 'Closes:', 'RESOLVED', 'reopens', '/lgtm'],
  ...['/hold cancel', 'Co-authored-by:', 'Signed-off-by: A', 'skip-checks: true', '[skip ci]', '[actions skip]'],
  ...['Opt-in:', 'react@19', '__init__.py', 'می\u200cشود', '👩‍💻', '<!-- a -->', '<b>', '(', ')', ':', '@', '/', 'a'],
];

function createText(random: () => number): string {
  const pick = (list: readonly string[]) => list[Math.floor(random() * list.length)] ?? '';
  const createPart = () =>
    random() < 0.2 ? ` ${pick([...URLS, ...SPANS])} ` : pick(WORDS) + pick(['', ' ', ' ', ' ', '\n', '\n\n']);
  return Array.from({ length: 1 + random() * 12 }, createPart)
    .join('')
    .trim();
}

// These follow the readers: Gitea's and GitHub's references, Prow's commands, git's trailers and the forges' CI.
const MENTION = /(?:^|\W)@[a-z]/i;
const USER_OR_OWN_TEAM = /(?:^|\W)@(?:acme\/|[a-z][a-z\d-]*(?![a-z\d-]|\/[a-z\d]))/i;
const COMMAND = /^\s*\/(?:lgtm|hold cancel)\s*$/m;
const CLOSING = /\b(?:fixes|closes|resolved|reopens):?\s+(?:(?:acme\/app)?[#!]\d|GH-\d|https:\S+\/issues\/\d)/i;
const DIRECTIVE = /^(?:Co-authored-by|Signed-off-by|skip-checks):|\[(?:skip ci|actions skip)\]/m;

const toVisible = (text: string) => text.replaceAll('\u200b', '');
const toProse = (text: string) => [...URLS, ...SPANS].reduce((rest, each) => rest.replaceAll(each, '…'), text);
const countKept = (text: string) => [...URLS, ...SPANS].map((each) => text.split(each).length);

/** Returns the characters that a reader of the rendered Markdown sees, without whitespace. */
function show(markdown: string): string {
  const tokens = MARKDOWN.parse(markdown, {}).flatMap(({ children }) => children ?? []);
  const texts = tokens.map(({ type, content }) => (type === 'code_inline' ? `\`${content}\`` : content));
  return toVisible(texts.join('')).replaceAll(/\s/g, '');
}

test('defusing / any text keeps its visible characters, code and URLs, and nothing in it stays active (T7)', () => {
  const random = seeded(SEED);
  for (let i = 0; i < 1_000; i++) {
    const text = createText(random);
    const where = `SEED=${SEED}: ${JSON.stringify(text)}`;
    const commit = stripHtmlComments(defusePlain(text, REPOSITORY));
    const [comment, description] = [renderBlocks(text, String), renderDescription(text, String)];
    assert.equal(toVisible(commit), text, where);
    assert.equal(commit.split(PACKAGE).length, text.split(PACKAGE).length, where);
    for (const result of [commit, comment, description]) {
      assert.deepEqual(countKept(result), countKept(text), where);
      assert.doesNotMatch(toProse(result), result === commit ? USER_OR_OWN_TEAM : MENTION, where);
      assert.doesNotMatch(result, COMMAND, where);
    }
    for (const paragraph of comment.split('\n\n')) assert.doesNotMatch(paragraph, CLOSING, where);
    for (const result of [commit, description])
      for (const active of [CLOSING, DIRECTIVE]) assert.doesNotMatch(result, active, where);
    for (const markdown of [comment, description]) {
      assert.doesNotMatch(toProse(markdown), /[#!]7|GH-7/, where);
      // A forge links a URL before it looks for emphasis.
      const hideUrls = (each: string) => each.replaceAll(/https?:\S+/g, 'URL');
      assert.equal(show(hideUrls(markdown)), hideUrls(text).replaceAll(/\s/g, ''), where);
    }
  }
});

test('defusing / code closes no issue and skips no check where it can become a commit message', () => {
  const text = 'Say `it fixes #7 [skip ci]`\n\n```\nCo-authored-by: A <a@b.test>\n@pytest.fixture\nsort-by: name\n```';
  assert.equal(renderBlocks(text, String), text);
  for (const result of [defusePlain(text, REPOSITORY), renderDescription(text, String)]) {
    for (const active of [CLOSING, DIRECTIVE]) assert.doesNotMatch(result, active);
    assert.match(result, /^@pytest\.fixture\nsort-by: name$/m);
  }
});

test('defusing / a command in a code block starts no line, and the code is shown unchanged', () => {
  const markdown = renderBlocks('```\n/lgtm\n\tb\n```', String);
  assert.doesNotMatch(markdown, /^\//m);
  assert.equal(MARKDOWN.parse(markdown, {})[0]?.content, '/lgtm\n\tb\n');
  assert.equal(renderSuggestion(['/lgtm'], String), undefined);
});

test('defusing / a URL in angle brackets is shown without them, and closes no issue', () => {
  assert.equal(
    renderBlocks('See <https://a.test/live>, `<https://a.test>`.', String),
    'See https://a.test/live, `<https://a.test>`.',
  );
  assert.doesNotMatch(renderBlocks(`It fixes <${ISSUE}>`, String), CLOSING);
});

for (const [title, html = title] of [
  ['Flaw in **kwargs'],
  ['Pass *args and **kwargs to __init__.py'],
  ['Avoid SELECT *'],
  ['2*3*4 is not 2 * 3'],
  ['A *new* `**a` flaw', 'A <em>new</em> <code>**a</code> flaw'],
] as const) {
  test(`defusing / a title stays within its bold line: ${title}`, () =>
    assert.equal(MARKDOWN.renderInline(`**High: ${renderInline(title, String)}**`), `<strong>High: ${html}</strong>`));
}

test('defusing / backticks in a commit message do not keep a mention active (T7)', () => {
  assert.equal(defusePlain('Thank `@bob` for `@types/node`', REPOSITORY), 'Thank `@\u200bbob` for `@types/node`');
});
