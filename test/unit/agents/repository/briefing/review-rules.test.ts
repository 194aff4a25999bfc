import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadGuidelines } from '../../../../../agents/repository/briefing/guidelines.ts';
import { MAX_EXAMINED_RULES } from '../../../../../agents/repository/briefing/review-rules.ts';
import { parseRuleScope } from '../../../../../agents/repository/briefing/rule-scope.ts';
import { createReadingContext } from '../../../../fakes/reading-context.ts';
import { Checkout } from '../../../../support/checkout.ts';

const FRONT_MATTER = [
  'description:\nglobs: **/*.{ts,tsx},app/[id]/**\nalwaysApply: false',
  "description: Rules: all of them\napplyTo: '**/*.{ts,tsx}, app/[id]/**' # web",
  'paths:\n  - "**/*.{ts,tsx}"\n  # - old/**\n\n\t- app/[id]/**\ntags:\n  - web',
  'globs:\n  [\n    "**/*.{ts,tsx}",\n    "app/[id]/**",\n  ]',
  'ApplyTo: >-\n  \\*\\*/\\*.{ts,tsx},\n  app/[id]/**',
];
for (const head of FRONT_MATTER) {
  test(`review rules / front matter ${JSON.stringify(head)}`, () => {
    const text = `---\n${head}\n---\nRule.\n`;
    const expected = { patterns: ['**/*.{ts,tsx}', 'app/[id]/**'], isForReviews: true, body: 'Rule.' };
    for (const each of [text, `\uFEFF${text.replaceAll('\n', ' \r\n')}`])
      assert.deepEqual(parseRuleScope(each), expected);
  });
}

async function load(...given: Parameters<typeof createReadingContext>) {
  const context = createReadingContext(...given);
  const { documents, caveats } = await loadGuidelines(['api/v1/a.go'], context, context.forge, 'reviewer');
  return {
    text: documents.map(({ text }) => text).join('\n'),
    caveats: caveats.join('\n'),
    asked: context.raw.asked,
  };
}

const COPILOT = '.github/instructions/go/a.instructions.md';
const CURSOR = '.cursor/rules/a.mdc';
/** The path, the front matter, and the scope that is shown or the reason that is reported. */
const RULES: readonly (readonly [string, string, (string | RegExp)?])[] = [
  ['REVIEW.md', '', 'all files'],
  ['api/REVIEW.md', ''],
  ['.cursor/BUGBOT.md', '', 'all files'],
  ['api/.cursor/BUGBOT.md', '', 'all files in api/'],
  ['web/.cursor/BUGBOT.md', ''],
  [COPILOT, 'applyTo: api/**.go', 'api/**/*.go'],
  [COPILOT, 'applyTo: "**"\nexcludeAgent: ["code-review"]'],
  [COPILOT, '', /no applyTo/],
  [CURSOR, 'globs: *.ts\nalwaysApply: true', 'all files'],
  [CURSOR, 'globs: *.ts'],
  [CURSOR, 'globs: *.go, !api/**'],
  [CURSOR, 'description: For releases\nglobs: []', /no applyTo/],
  [CURSOR, `globs: ${'{a,b}'.repeat(30)}`, /too large/],
  [`api/${CURSOR}`, 'globs: v1/*.go', 'v1/*.go in api/'],
  ['.claude/rules/go/a.md', '', 'all files'],
  ['.claude/rules/a.md', 'paths: web/**'],
];
for (const [path, head, expected] of RULES) {
  test(`review rules / ${path} with ${JSON.stringify(head.slice(0, 50))}`, async () => {
    const { text, caveats } = await load({ files: { [path]: `${head && `---\n${head}\n---\n`}Never panic.` } });
    if (expected instanceof RegExp) for (const each of [text, caveats]) assert.match(each, expected);
    else assert.deepEqual([text, caveats], [expected ? `=== ${path} (for ${expected})\nNever panic.` : '', '']);
  });
}

test('review rules / links are followed, copies are shown once, and exclusions hold', async () => {
  const files = {
    'docs/go.md': '---\nglobs: *.go\n---\nNever panic.',
    [COPILOT]: '---\napplyTo: api\n---\nNever panic.',
    'REVIEW.md': 'Secret.',
  };
  const { text, caveats } = await load(
    { files, links: { [CURSOR]: '../../docs/go.md' } },
    { reviewedPaths: async () => ['!REVIEW.md'] },
  );
  assert.match(caveats, /excludes them: REVIEW\.md\.$/);
  assert.equal(text, `${caveats}\n=== ${COPILOT} (for api; *.go)\nNever panic.`);
});

test('review rules / many files are read with git, and those beyond a limit are named', async () => {
  const rules = Array.from({ length: MAX_EXAMINED_RULES + 1 }, (_, i) => [
    `.claude/rules/${10 + i}.md`,
    `Never call f${i}.\n`.repeat(60),
  ]);
  const files = Object.fromEntries(rules);
  using checkout = new Checkout();
  checkout.commit(files);
  const { caveats, asked } = await load({ files }, { git: checkout.toToolContext().git });
  assert.deepEqual(asked, ['paths', 'paths']);
  assert.match(caveats, /20 files: .*\n.*examined: \.claude\/rules\/70\.md\.\n.*12000 characters: /);
});
