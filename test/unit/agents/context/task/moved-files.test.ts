import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_MOVED_FILES } from '../../../../../agents/context/task/moved-files.ts';
import { listUnreadFiles, nextPage } from '../../../../../agents/repository/diff/pages.ts';
import { loadReviewScope } from '../../../../../agents/repository/diff/scope.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { Checkout } from '../../../../support/checkout.ts';

const move = (previousPath: string, path: string): ChangedFile => {
  const patch = '@@ -1,2 +1,2 @@\n kept\n-old\n+new';
  return { path, previousPath, status: 'renamed', additions: 1, deletions: 1, patch };
};

async function review(changed: readonly ChangedFile[], paths: readonly string[]) {
  using checkout = new Checkout();
  checkout.commit({ 'a.ts': '' });
  const forge = new MemoryForge({ changed, files: Object.fromEntries(paths.map((path) => [path, 'kept\nnew\n'])) });
  const scope = await loadReviewScope(checkout.toToolContext({ forge, reviewedPaths: async () => ['!vault/**'] }));
  const files = scope?.files ?? [];
  const { text, cursor } = nextPage(files, {}, { bytes: 100_000, redact: maskSecrets });
  return { files, text, unread: listUnreadFiles(files, cursor).map(({ path }) => path) };
}

test('moved files / one from an excluded path is reviewed as new, and another as renamed', async () => {
  const ordinary = move('lib/b.ts', 'src/b.ts');
  assert.deepEqual((await review([move('vault/a.ts', 'src/a.ts'), ordinary], ['src/a.ts'])).files, [
    { path: 'src/a.ts', status: 'added', additions: 2, deletions: 0, patch: '@@ -0,0 +1,2 @@\n+kept\n+new' },
    ordinary,
  ]);
});

test('moved files / one that cannot be read, or exceeds the limit, counts as unread', async () => {
  const paths = Array.from({ length: MAX_MOVED_FILES + 1 }, (_, i) => `f${i}.ts`);
  const changed = paths.map((path) => move(`vault/${path}`, path));
  const { text, unread } = await review(changed, paths.slice(1));
  assert.deepEqual(unread, [paths[0], paths.at(-1)]);
  assert.doesNotMatch(text, /vault|old/);
});
