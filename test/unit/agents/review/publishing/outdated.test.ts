import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOutdatedSubjects } from '../../../../../agents/review/publishing/outdated.ts';
import { ManualClock, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { asks, PullWorld, reviewNode, says } from '../../../../fakes/review-node.ts';

const TYPES: readonly (readonly [type: string, subjects: number])[] = [
  ['com.github.pull_request.opened', 1],
  ['com.github.issue_comment.created', 1],
  ['com.github.issues.milestoned', 1],
  ['com.github.issues.demilestoned', 1],
  ['com.github.issues.opened', 0],
  ['com.github.issues.labeled', 0],
];

for (const [type, subjects] of TYPES) {
  test(`review / outdated / ${type} ${subjects === 0 ? 'is never' : 'may be'} about a pull request`, async () => {
    const clock = new ManualClock();
    const node = await reviewNode('a', { clock, world: new PullWorld() });
    await node.publisher.stop();
    await asks(node, 1, ['security'], { type });
    await says(node, 1, 'security', {}, true);
    const parts = { journal: node.replica, tables: node.replica.tables, runtime: manualRuntime({ clock }) };
    const found = await Array.fromAsync(findOutdatedSubjects(parts, new AbortController().signal));
    assert.equal(found.length, subjects);
  });
}
