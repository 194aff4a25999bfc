import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDocuments } from '../../../../../roles/general/briefing/document.ts';
import { loadHouseRules } from '../../../../../roles/general/briefing/house-rules.ts';
import { findLinkedIssues } from '../../../../../roles/general/briefing/linked-issues.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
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
  assert.match(text, /\nshort\n.*\nlong \d+\n\[The rest is cut\.\]\nRULES \w+>>>.*\nother 49\nRULES \w+>>>$/s);
  assert.equal(text.split('Second:').length, 2);
});

test('briefing / documents / without room the last ones are left out, and named', () => {
  assert.match(
    formatDocuments(DOCUMENTS, 200),
    /^First:\n<<<ISSUES \w+\nshort\nISSUES \w+>>>\n\nThere was no room for all rules\.$/,
  );
  assert.equal(formatDocuments(DOCUMENTS, -5), 'There was no room for all issues, rules.');
  assert.equal(formatDocuments([], -5), '');
});

test('briefing / linked issues / those that are closed come first, and other repositories never count', () => {
  const text = [
    'Like #3 and acme/private#4, see https://github.com/acme/private/issues/5 and https://example.com/page#6.',
    'Fixes: #7, closes https://github.com/Acme/App/issues/8, resolves acme/app#9. Again #3; &#10; is an entity, PR#11 a name.',
  ].join('\n');
  assert.deepEqual(findLinkedIssues(text, 'acme/app'), [7, 8, 9, 3]);
});

async function rulesOf(files: Record<string, string>, changed: readonly string[], isCut = false) {
  const forge = new MemoryForge({ files });
  if (isCut) forge.paths = async () => ({ items: [], cut: true });
  const toolContext = {
    repository: 'acme/app',
    isPullRequest: true,
    ref: 'b'.repeat(40),
    since: '',
    labels: [],
    by: { general: 'code-review-general', cluster: 'eu' },
    redact: maskSecrets,
    signal: new AbortController().signal,
  };
  return (await loadHouseRules(changed, toolContext, forge)).map(({ text }) => text.split('\n')[0]);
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
  assert.deepEqual(shown.slice(7), ['=== h/AGENTS.md', 'Not shown: i/AGENTS.md, j/AGENTS.md']);
});
