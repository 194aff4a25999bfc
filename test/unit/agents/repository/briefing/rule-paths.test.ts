import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isRulePath, MAX_TRACED_RULES, traceRuleFiles } from '../../../../../agents/repository/briefing/rule-paths.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const FILES = {
  'AGENTS.md': 'See @docs/Style.md and @docs/missing.md',
  'docs/Style.md': 'Also @deep.txt',
  '.cursor/rules/a.mdc': '---\nalwaysApply: true\n---\nSee @../../cursor.md',
  'docs/target.rst': 'Linked rules.',
  'README.md': 'See @docs/guide.md',
};

function trace(more: Readonly<Record<string, string>>) {
  const checkout = Object.entries(FILES).map(([path, text]) => ({
    path,
    hash: '',
    executable: false,
    read: async () => text,
  }));
  const context = { repository: 'acme/app', signal: new AbortController().signal };
  return traceRuleFiles(checkout, context, new MemoryForge({ files: { ...FILES, ...more } }));
}

test('rule paths / include new rule files, imports and the targets of links', async () => {
  const traced = await trace({ 'web/CLAUDE.md': 'Linked rules.' });
  const named = [
    '.mindmesh.yaml',
    '.mindmesh.yml',
    'a/agents.md',
    'docs/CONTRIBUTING.md',
    '.github/copilot-instructions.md',
  ];
  for (const path of [...named, 'docs/Style.md', 'docs/missing.md', 'docs/deep.txt', 'cursor.md', 'docs/target.rst'])
    assert.ok(isRulePath(path, traced), path);
  for (const path of ['README.md', 'docs/guide.md', 'agents.ts']) assert.ok(!isRulePath(path, traced), path);
});

test('rule paths / beyond the limit, every file that could be imported counts', async () => {
  const traced = await trace(
    Object.fromEntries(Array.from({ length: MAX_TRACED_RULES }, (_, i) => [`${i}/AGENTS.md`, 'A rule.'])),
  );
  assert.deepEqual([isRulePath('README.md', traced), isRulePath('a.ts', traced)], [true, false]);
});
