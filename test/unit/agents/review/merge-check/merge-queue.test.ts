import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findQueuedCommit } from '../../../../../agents/review/merge-check/merge-queue.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import { meshEvent, pushEvent } from '../../../../fakes/events.ts';

const SHA = 'd'.repeat(40);
const BRANCH = `gh-readonly-queue/main/pr-7-${'a'.repeat(40)}`;
const QUEUE = { subject: `acme/app@refs/heads/${BRANCH}`, actor: 'github-merge-queue[bot]' };
const POSTED = { id: buildEventId('gitlens', 'posted') };

const pushed = (fields: Partial<MeshEvent>, deleted = false) =>
  pushEvent({ after: SHA, deleted }, { ...QUEUE, ...fields });
const grouped = (action: string, fields: Partial<MeshEvent> = {}) =>
  meshEvent({ ...QUEUE, type: `com.github.merge_group.${action}`, data: { facts: { headSha: SHA } }, ...fields });

const CASES: readonly (readonly [string, MeshEvent, boolean])[] = [
  ['a merge group', grouped('checks_requested'), true],
  ['a destroyed merge group', grouped('destroyed'), false],
  ['a merge group that a script reports', grouped('checks_requested', POSTED), false],
  ['a push of the queue', pushed({}), true],
  ['a push of another bot', pushed({ actor: 'github-actions[bot]', actortype: 'bot' }), false],
  ['a push of a person with the name of the queue', pushed({ actor: 'github-merge-queue' }), false],
  ['a push that a script reports', pushed(POSTED), false],
  ['a push that deletes the branch', pushed({}, true), false],
  ['a push to a branch that only ends like one of the queue', pushed({ subject: `acme/app@my/${BRANCH}` }), false],
];
for (const [name, event, inherits] of CASES) {
  test(`merge queue / ${name} ${inherits ? 'inherits' : 'does not inherit'} the check of the pull request`, () => {
    assert.deepEqual(findQueuedCommit(event), inherits ? { subject: 'acme/app#7', sha: SHA, event } : undefined);
  });
}
