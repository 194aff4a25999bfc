import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findBrokenSettings } from '../../../../../agents/review/merge-check/broken-settings.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { readRepositorySettings } from '../../../../../protocols/repositories/read-repository-settings.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const FILE = '.mindmesh.yaml';
const TYPO = 'reviews:\n  severity: hgih\n';
const BROKEN = 'reviews: { paths: ["!dist/**" }\n';
const CASES = [
  { name: 'a syntax error', text: BROKEN, fails: true },
  { name: 'an invalid value', text: TYPO, fails: true },
  { name: 'another mistake than the default branch has', before: TYPO, text: 'reviews: {', fails: true },
  { name: 'a mistake in the target of a link', text: TYPO, at: 'ci/mesh.yaml', fails: true },
  { name: 'a mistake in a change whose files are unknown', text: TYPO, changed: null, fails: true },
  { name: 'a known mistake on another line', before: TYPO, text: `# Ours\n${TYPO}`, fails: false },
  { name: 'an old branch that does not touch the file', text: BROKEN, changed: 'src/a.ts', fails: false },
  { name: 'a changed file that the forge refuses', fails: true },
  { name: 'an unchanged file that the forge refuses', changed: 'src/a.ts', fails: false },
  { name: 'a repair', before: BROKEN, text: 'reviews: { drafts: false }', fails: false },
];

for (const { name, before = '', text, at = FILE, changed = at, fails } of CASES) {
  test(`broken settings / ${name} ${fails ? 'fails' : 'passes'}`, async () => {
    const found = await findBrokenSettings({
      repository: 'acme/shop',
      head: 'a',
      forge: Object.assign(new MemoryForge({}), {
        file: async ({ path }: { path: string }) => {
          if (text === undefined) throw new MeshError('not-allowed', { who: 'the token', action: 'read it' });
          return path === at ? { text, cut: false } : { text: '', cut: true, linksTo: at };
        },
      }),
      signal: new AbortController().signal,
      loadSettings: async () => readRepositorySettings(before),
      loadFiles: async () =>
        changed === null ? undefined : [{ path: changed, status: 'modified', additions: 1, deletions: 1 }],
    });
    assert.equal(found, fails ? FILE : undefined);
  });
}
