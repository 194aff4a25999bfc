import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadShareableChange } from '../../../../../agents/repository/diff/shareable-change.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const HEAD = 'c'.repeat(40);
const CHANGED: readonly ChangedFile[] = [
  { path: 'src/a.ts', status: 'modified', additions: 1, deletions: 0 },
  { path: 'vault/b.ts', status: 'modified', additions: 1, deletions: 0 },
  { path: 'src/c.ts', previousPath: 'vault/c.ts', status: 'renamed', additions: 1, deletions: 0 },
];

/** Reads the change for a comment that was written while the repository was public and the pull request had no label. */
async function loadForComment(isPrivate: boolean, { signal }: { readonly signal: AbortSignal }) {
  const written = issueEvent({ isPullRequest: true, labels: [] }, { kind: 'pr_commented' });
  const event: MeshEvent = { ...written, data: { ...written.data, private: false } };
  const forge = new MemoryForge({
    files: { '.mindmesh.yaml': 'reviews:\n  paths: ["!vault/**"]\n' },
    changed: CHANGED,
    pullRequest: { labels: ['embargo'], head: { ref: 'topic', sha: HEAD } },
  });
  Object.assign(forge, { isPrivate: async () => isPrivate });
  const change = await loadShareableChange(event, { forge, reviewDefaults: NO_REVIEW_DEFAULTS }, signal);
  return change !== undefined && 'files' in change ? change : assert.fail(JSON.stringify(change));
}

test('shareable change / has the newest head, no excluded file, and only the new name of one that was excluded', async (t) => {
  const { head, files } = await loadForComment(false, t);
  assert.deepEqual([head, files.items.map(({ path }) => path)], [HEAD, ['src/a.ts', 'src/c.ts']]);
  assert.deepEqual(files.items[1], { path: 'src/c.ts', status: 'added', additions: 1, deletions: 0, isOmitted: true });
});

test('shareable change / the policy gets the labels and the visibility of now, not those of the comment', async (t) => {
  for (const isPrivate of [false, true]) {
    const { data } = (await loadForComment(isPrivate, t)).current;
    assert.deepEqual([data.private, data.issue?.labels], [isPrivate, ['embargo']]);
  }
});
