import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gateForge } from '../../../../../agents/context/gate/gate-forge.ts';
import { formatDocuments, listTruncated } from '../../../../../agents/repository/briefing/document.ts';
import { loadGuidelines } from '../../../../../agents/repository/briefing/guidelines.ts';
import { findLinkedIssues, loadLinkedIssues } from '../../../../../agents/repository/briefing/linked-issues.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { createLinkedForge } from '../../../../fakes/linked-forge.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const lines = (name: string, length: number) => Array.from({ length }, (_, i) => `${name} ${i}`).join('\n');
const DOCUMENTS = [
  { heading: 'First:', label: 'ISSUES', text: 'short' },
  { heading: 'Second:', label: 'RULES', text: lines('long', 1_000) },
  { heading: 'Second:', label: 'RULES', text: lines('other', 50) },
];

test('briefing / documents / long ones are cut before short ones, and say so', () => {
  const text = formatDocuments(DOCUMENTS, 2_000);
  assert.ok(text.length <= 2_000, `${text.length}`);
  assert.match(text, /\nshort\n.*\nlong \d+\n\[The rest is truncated\.\]\nRULES \w+>>>.*\nother 49\nRULES \w+>>>$/s);
  assert.equal(text.split('Second:').length, 2);
  assert.deepEqual([listTruncated(DOCUMENTS, 2_000), listTruncated(DOCUMENTS, 20_000)], [[DOCUMENTS[1]], []]);
});

test('briefing / documents / without room the last ones are left out, and named', () => {
  assert.match(
    formatDocuments(DOCUMENTS, 200),
    /^First:\n<<<ISSUES \w+\nshort\nISSUES \w+>>>\n\nOmitted to fit the prompt: some rules\.$/,
  );
  assert.equal(formatDocuments(DOCUMENTS, -5), 'Omitted to fit the prompt: some issues, rules.');
  assert.equal(formatDocuments([], -5), '');
});

test('briefing / linked issues / those that are closed come first, and other repositories never count', () => {
  const text = [
    'Like #3 and acme/private#4, see https://github.com/acme/private/issues/5 and https://example.com/page#6.',
    'Fixes: #7, closes https://github.com/Acme/App/issues/8, resolves acme/app#9. Again #3; &#10; is an entity, PR#11 a name.',
  ].join('\n');
  assert.deepEqual(findLinkedIssues(text, 'acme/app'), [7, 8, 9, 3]);
});

function toToolContext(paths: readonly string[] = []) {
  return {
    reviewedPaths: async () => paths,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    repository: 'acme/app',
    isPullRequest: true,
    ref: 'b'.repeat(40),
    since: '',
    labels: [],
    by: { general: 'code-review-general', cluster: 'eu' },
    redact: maskSecrets,
    signal: new AbortController().signal,
  };
}

async function rulesOf(files: Record<string, string>, changed: readonly string[], isCut = false) {
  const forge = new MemoryForge({ files });
  if (isCut) forge.paths = async () => ({ items: [], cut: true });
  return (
    await loadGuidelines(
      changed,
      toToolContext(),
      gateForge(forge, async () => []),
    )
  ).documents.map(({ text }) => text.split('\n')[0]);
}

test('briefing / house rules / only those above a changed file, nearest first, each text once', async () => {
  const files = {
    'AGENTS.md': 'Root.',
    'CLAUDE.md': '@AGENTS.md\n',
    'CONTRIBUTING.md': 'Old guide.',
    '.github/CONTRIBUTING.md': 'Guide.',
    '.github/copilot-instructions.md': 'Root.',
    'api/CLAUDE.md': 'API.',
    'api/v1/AGENTS.md': 'V1.',
    'web/AGENTS.md': 'Web.',
  };
  assert.deepEqual(await rulesOf(files, ['api/v1/a.ts']), [
    '=== api/v1/AGENTS.md',
    '=== api/CLAUDE.md',
    '=== AGENTS.md',
    '=== .github/CONTRIBUTING.md',
  ]);
});

test('briefing / house rules / a file in its tool’s hidden directory applies to the directory above', async () => {
  const files = { '.claude/CLAUDE.md': 'Root.', 'api/.claude/CLAUDE.md': 'API.', 'web/.claude/CLAUDE.md': 'Web.' };
  assert.deepEqual(await rulesOf(files, ['api/a.ts']), [
    '=== api/.claude/CLAUDE.md (for api/)',
    '=== .claude/CLAUDE.md (for all files)',
  ]);
});

test('briefing / house rules / are found in a tree that the forge cuts', async () => {
  const files = { 'CLAUDE.md': 'Root.', 'api/AGENTS.md': 'API.', 'CONTRIBUTING.md': 'Guide.' };
  assert.deepEqual(await rulesOf(files, ['api/a.ts'], true), [
    '=== api/AGENTS.md',
    '=== CLAUDE.md',
    '=== CONTRIBUTING.md',
  ]);
});

test('briefing / house rules / files beyond the limit are named', async () => {
  const folders = [...'abcdefghij'];
  const files = Object.fromEntries(folders.map((folder) => [`${folder}/AGENTS.md`, `Rules of ${folder}.`]));
  const shown = await rulesOf(
    files,
    folders.map((folder) => `${folder}/x.ts`),
  );
  assert.match(shown.slice(7).join('\n'), /^=== h\/AGENTS\.md\n.*8 files: i\/AGENTS\.md, j\/AGENTS\.md\.$/);
});

test('briefing / house rules / a rule that is commented out is removed with a note', async () => {
  const { texts } = await loadRules({
    files: { 'AGENTS.md': 'Use tabs.\r\n<!-- Use spaces.\n@old.md -->\rBe brief.' },
  });
  assert.equal(texts.length, 1);
  assert.match(texts.join(), /^=== AGENTS\.md\nUse tabs\.\n\nBe brief\.\n\(.*1 HTML comment\.\)$/);
});

async function loadRules(
  content: Parameters<typeof createLinkedForge>[0],
  paths: readonly string[] = [],
  reader?: 'reviewer',
) {
  const { documents, caveats } = await loadGuidelines(
    ['api/a.ts'],
    toToolContext(paths),
    gateForge(createLinkedForge(content), async () => paths),
    reader,
  );
  return { texts: documents.map(({ text }) => text), caveats };
}

test('briefing / house rules / are source text, in which no tag hides anything', async () => {
  const text = 'Use <script setup> and List<String>.\n\nKeep `<!-- mark -->`. <!-- opens a comment.';
  assert.deepEqual(await loadRules({ files: { 'AGENTS.md': `\uFEFF${text}\n` } }), {
    texts: [`=== AGENTS.md\n${text}`],
    caveats: [],
  });
});

test('briefing / house rules / imports and symbolic links are followed, each text once', async () => {
  const style = 'See @./rules.md, ask @ada, use @scope/name, and never write `@other.md`.';
  const { texts, caveats } = await loadRules({
    files: {
      'api/CLAUDE.md': '@../docs/rules.md',
      'docs/rules.md': 'Rules.\n@style.md',
      'docs/style.md': style,
      'docs/root.md': 'Root.',
    },
    links: { 'AGENTS.md': 'docs/root.md', 'CLAUDE.md': './AGENTS.md' },
  });
  assert.deepEqual(texts, [
    '=== docs/rules.md (imported by api/CLAUDE.md)\nRules.\n@style.md',
    `=== docs/style.md (imported by docs/rules.md)\n${style}`,
    '=== AGENTS.md\nRoot.',
  ]);
  assert.deepEqual(caveats, []);
});

type Texts = Record<string, string>;
const UNREAD: readonly { id: string; files?: Texts; links?: Texts; paths?: string[]; says: RegExp }[] = [
  { id: 'an excluded file', files: { 'AGENTS.md': 'Secret.' }, paths: ['!*.md'], says: /reviews\.paths.*: AGENTS\.md/ },
  { id: 'a link to an excluded file', links: { 'AGENTS.md': 'private/a.md' }, says: /reviews\.paths.*: AGENTS\.md/ },
  {
    id: 'an import of an excluded file',
    files: { 'AGENTS.md': '@private/a.md' },
    says: /reviews\.paths.*: private\/a\.md/,
  },
  { id: 'a link to itself', links: { 'AGENTS.md': 'AGENTS.md' }, says: /link.*: AGENTS\.md/ },
  { id: 'a link out of the repository', links: { 'AGENTS.md': '../private/a.md' }, says: /link.*: AGENTS\.md/ },
  { id: 'a missing import', files: { 'CLAUDE.md': '@gone.md\n@~/own.md' }, says: /not found.*: gone\.md.*~\/own\.md/ },
];
for (const { id, files, links = {}, paths = ['!private/**'], says } of UNREAD) {
  test(`briefing / house rules / ${id} is not read, and model and author are told`, async () => {
    const content = { files: { 'private/a.md': 'Secret.', ...files }, links };
    const { texts, caveats } = await loadRules(content, paths);
    assert.match(caveats.join(), says);
    assert.deepEqual(texts, caveats);
  });
}

test('briefing / house rules / a cut is reported', async () => {
  const { caveats } = await loadRules({ files: { 'AGENTS.md': lines('rule', 2_000) } });
  assert.match(caveats.join(), /8000 .*AGENTS\.md/);
});

test('briefing / linked issues / what is removed is told to the model, and to the author unless it is a comment', async () => {
  const load = (body: string) =>
    loadLinkedIssues(
      'In <title>, see #3.',
      toToolContext(),
      new MemoryForge({ issue: { body, isPullRequest: false } }),
    );
  const typed = await load('The <title> is a List<Page>. Sort it.');
  assert.match(typed.documents[0]?.text ?? '', /The <title> is a List\. Sort it\..*1 word in angle brackets/s);
  assert.match(typed.caveats.join(), /issue 3.*1 word in angle brackets/);
  const templated = await load('<!-- Describe it. -->\nSort it.');
  assert.match(templated.documents[0]?.text ?? '', /1 HTML comment/);
  assert.deepEqual(templated.caveats, []);
});

test('briefing / linked issues / a denied issue is reported with the fix, and a missing one is not', async () => {
  const forge = new MemoryForge();
  forge.issue = async ({ number }) => {
    throw new MeshError(number === 3 ? 'github-forbidden' : 'github-not-found', { request: 'GET', problem: 'no' });
  };
  const { caveats } = await loadLinkedIssues(
    'Fixes #3 with the colour #123456.',
    toToolContext(),
    gateForge(forge, async () => []),
  );
  assert.match(caveats.join('\n'), /^Cannot read the linked issue 3: .*`issues: read`.*$/);
});

test('briefing / guidelines / one that fits is read whole', async () => {
  const guide = '## Setup\nRun `make`.\n## Fehlerbehandlung\nNie ignorieren.';
  assert.deepEqual(await loadRules({ files: { 'CONTRIBUTING.md': guide } }, [], 'reviewer'), {
    texts: [`=== CONTRIBUTING.md\n${guide}`],
    caveats: [],
  });
});

test('briefing / guidelines / of a long one, rules about code come first, and then whole sections', async () => {
  const [setup, style] = ['## Setup\nRun `make`.', `## Style\n### Tabs\n${lines('rule', 350)}`];
  const guide = [`## Code of conduct\n${lines('kind', 400)}`, `## History\n${lines('year', 400)}`, setup, style];
  const [text = ''] = (await loadRules({ files: { 'CONTRIBUTING.md': guide.join('\n') } })).texts;
  assert.match(text, /^=== CONTRIBUTING\.md\n## Code of conduct\nkind 0\n/);
  assert.ok(text.endsWith(['[The rest is truncated.]', setup, style, '[Omitted sections: History.]'].join('\n')));
});

test('briefing / guidelines / truncation is reported for a file for agents, and not for a guide for people', async () => {
  const guide = `## Roadmap\nMore.\n## Style\n${lines('rule', 1_000)}`;
  const { texts, caveats } = await loadRules({ files: { 'CONTRIBUTING.md': guide } });
  assert.match(texts.join(), /rule \d+\n\[The rest is truncated\.\]\n\[Omitted sections: Roadmap\.\]$/);
  assert.deepEqual(caveats, []);
  assert.match((await loadRules({ files: { 'AGENTS.md': guide } })).caveats.join(), /8000 .*AGENTS\.md/);
});
