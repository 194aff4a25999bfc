import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findShare } from '../../../../agents/people/triggers/hourly-starts.ts';
import { isMeshWork } from '../../../../agents/people/triggers/mesh-work.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { normalizeGitea } from '../../../../roles/aggregator/gitea/normalize.ts';
import { normalizeGithub } from '../../../../roles/aggregator/github/normalize.ts';
import { AT, effectRecord, eventId, eventRecord, intendedRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const MARKED = 'Text\n\n<!-- mindmesh:hops=1 key=mm-0123456789abcdef0123 -->';
const repository = { id: 1, full_name: 'acme/app', html_url: 'https://git.example/acme/app', default_branch: 'main' };
const BY_MESH = { sender: { login: 'mesh', type: 'User' } };
const PROPOSAL = { number: 3, body: MARKED };
const DRAFT = { number: 4, body: MARKED, head: { sha: 'head', repo: repository } };
const MERGE = { action: 'closed', pull_request: { ...DRAFT, merged: true, merge_commit_sha: 'merged' } };
const FORGED = { number: 5, body: MARKED, head: { sha: 'other', repo: { id: 2, full_name: 'sam/app' } } };
const LABEL = { action: 'labeled', issue: { number: 7 }, label: { name: 'bug' } };
const failure = (sha: string, branches: JsonObject[] = []) => ({ sha, state: 'failure', context: 'ci', branches });
const push = (message: string) => ({ ref: 'refs/heads/main', after: 'new', commits: [{ id: 'new', message }] });

const CASES: readonly (readonly [what: string, name: string, payload: JsonObject, isOwn: boolean])[] = [
  ['its issue', 'issues', { action: 'opened', issue: PROPOSAL }, true],
  ['an update of its issue', 'issues', { action: 'edited', issue: PROPOSAL }, true],
  ['its label', 'issues', { ...LABEL, ...BY_MESH }, true],
  ['its comment', 'issue_comment', { action: 'created', issue: { number: 7 }, comment: { body: MARKED } }, true],
  ['a push to its draft', 'pull_request', { action: 'synchronize', pull_request: DRAFT }, true],
  ['the merge of its draft', 'pull_request', MERGE, true],
  ['the push of the squashed draft', 'push', push('Upgrade (#4)'), true],
  ['CI before the draft exists', 'status', failure('pushed'), true],
  ['CI of its draft', 'status', failure('head'), true],
  ['CI of the merge', 'status', failure('merged'), true],
  [
    'a command on its issue',
    'issue_comment',
    { action: 'created', issue: PROPOSAL, comment: { body: '/mindmesh a' } },
    false,
  ],
  ['a person’s label', 'issues', LABEL, false],
  ['a person’s merge', 'push', push('Upgrade (#5)'), false],
  ['CI of a fork that copied the marker', 'status', failure('other'), false],
];

for (const [forge, normalize] of Object.entries({ GitHub: normalizeGithub, Gitea: normalizeGitea })) {
  const toEvent = (name: string, payload: JsonObject, number = 9): MeshEvent => {
    const whole = { repository, sender: { login: 'ada', type: 'User' }, ...payload };
    const result = normalize(name, eventId(number), whole, { org: 'acme', receivedAt: AT });
    return result.status === 'event' ? result.event : assert.fail(name);
  };

  test(`people / triggers / recognises the mesh’s work on ${forge}`, async () => {
    const { replica, disk } = await startedNode('me');
    const label = toEvent('issues', LABEL);
    for (const [at, payload] of [MERGE, { action: 'opened', pull_request: FORGED }].entries())
      await replica.append({ ...eventRecord(at), event: toEvent('pull_request', payload, at) });
    await replica.append(effectRecord(1, { kind: 'branch', ref: { id: 'pushed' } }));
    await replica.append(
      intendedRecord(1, { at: AT, kind: 'label', target: { repository: label.repository, number: 7 } }),
    );
    const isOwn = (account: string) => account.endsWith('mesh');
    for (const [what, name, payload, expected] of CASES)
      assert.equal(isMeshWork(toEvent(name, payload), disk, { isOwn, isSelf: isOwn }), expected, what);

    const later = { ...label, time: new Date(AT + 60_000).toISOString() };
    const approval = { ...later, type: 'dev.mindmesh.approval', causationid: eventId(1) };
    const withoutAccount = [label, later, approval].map((event) => isMeshWork(event, disk, {}));
    assert.deepEqual(withoutAccount, [true, false, true]);
  });

  test(`people / triggers / failed jobs on ${forge} count once, and those of forks apart`, () => {
    const [first, second, ofMain] = [failure('a'), failure('a'), failure('b', [{ name: 'main' }])].map((each, at) =>
      findShare(toEvent('status', each, at), 'stranger'),
    );
    assert.deepEqual(first, second);
    assert.notEqual(first?.share, ofMain?.share);
  });
}
