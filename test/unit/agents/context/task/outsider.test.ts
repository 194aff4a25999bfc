import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOutsider } from '../../../../../agents/context/task/outsider.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { meshEvent, pullRequestEvent, pushEvent } from '../../../../fakes/events.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';

const FORK = { head: { ref: 'main', sha: 'c'.repeat(40), repository: 'Sam/app' } };
const SAM = { actor: 'Sam', authorassociation: 'NONE' } as const;
const BOT = { actor: 'helper[bot]', actortype: 'bot', authorassociation: 'NONE' } as const;
const BY_SAM = { ...FORK, author: 'Sam' };
const CHECK = { name: 'CI', status: 'completed', headSha: 'c'.repeat(40), url: '' };
const CI = { ...SAM, type: 'com.github.check_suite.completed', kind: 'check_completed', authorassociation: 'UNKNOWN' };
const QUESTION = { text: 'Why?', parent: { slot: 'security-general', cluster: 'eu' } };
const COMMENT = { id: 1, body: 'Why?', author: 'Sam', url: '' };

const CASES: readonly (readonly [what: string, event: MeshEvent, outsider: string | undefined])[] = [
  ['a pull request from a fork', pullRequestEvent(BY_SAM, SAM), 'sam'],
  ['one on Gitea', pullRequestEvent(BY_SAM, { ...SAM, repository: 'git.test/acme/app' }), 'git.test/sam'],
  ['one that needs no fork, as with AGit', pullRequestEvent({ author: 'Sam' }, SAM), 'sam'],
  ['a bot’s push to the fork', pullRequestEvent(BY_SAM, BOT), 'sam'],
  ['a bot’s own fork', pullRequestEvent({ ...FORK, author: BOT.actor }, BOT), BOT.actor],
  ['a comment', meshEvent({ ...SAM, data: { ...pullRequestEvent().data, comment: COMMENT } }), 'sam'],
  ['CI for a fork', meshEvent({ ...CI, data: { check: CHECK } }), 'sam'],
  ['a general’s question', meshEvent({ ...SAM, type: 'dev.mindmesh.question', data: { question: QUESTION } }), 'sam'],
  ['a member’s fork', pullRequestEvent(FORK), undefined],
  ['a bot’s label on a member’s fork', pullRequestEvent(FORK, { ...BOT, authorassociation: 'MEMBER' }), undefined],
  ['a bot’s branch', pullRequestEvent({ author: BOT.actor }, BOT), undefined],
  ['a member’s change to it', pullRequestEvent({ author: BOT.actor }, { authorassociation: 'NONE' }), undefined],
  ['a merge', pullRequestEvent(BY_SAM, { kind: 'pr_merged', authorassociation: 'NONE' }), undefined],
  ['a push', pushEvent({}, { authorassociation: 'UNKNOWN' }), undefined],
  ['CI for a branch', meshEvent({ ...CI, data: { check: { ...CHECK, branch: 'main' } } }), undefined],
  ['a security alert', meshEvent({ type: 'com.github.dependabot_alert.created', ...SAM }), undefined],
  ['a script’s event', pullRequestEvent(BY_SAM, { ...SAM, type: 'com.gitlens.pr_created' }), undefined],
];

test('findOutsider / names whoever caused work without write access', () => {
  const tables = new MemoryDisk();
  for (const [what, event, outsider] of CASES) assert.equal(findOutsider(event, tables), outsider, what);
});
