import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type MeshEvent, MeshEventSchema } from '../../../../../protocols/events/event.ts';
import { LIST_LIMITS, TEXT_LIMITS } from '../../../../../protocols/events/event-constants.ts';
import { readWebhook, titleOf } from '../../../../support/deliveries.ts';
import { exampleWebhooks, type Webhook } from '../../../../support/github.ts';
import { assertGolden } from '../../../../support/golden.ts';

/** Each stands for a family of payloads. Its whole event is stored as a golden file. */
const GOLDENS = [
  'pull_request.opened',
  'pull_request.closed',
  'pull_request_review.submitted',
  'pull_request_review_comment.created',
  'issues.labeled',
  'issue_comment.created',
  'push',
  'check_run.completed',
  'status',
  'workflow_run.completed',
  'deployment_status.created',
  'release.published',
  'dependabot_alert.created',
  'discussion.created',
  'member.added',
];

const webhooks = exampleWebhooks();

test('aggregator / normalise / every example of GitHub matches the golden table', () => {
  assert.equal(webhooks.length, 329);
  assertGolden('normalize/every-example', webhooks.map(lineOf));
});

test('aggregator / normalise / every event made from an example passes the schema unchanged', () => {
  for (const [index, webhook] of webhooks.entries()) {
    const delivery = readWebhook(webhook, `example-${index}`);
    if (delivery.status !== 'event') continue;
    assert.deepEqual(MeshEventSchema.parse(delivery.event), delivery.event, titleOf(webhook));
  }
});

for (const title of GOLDENS) {
  test(`aggregator / normalise / ${title} matches its golden event`, () => {
    assertGolden(`normalize/${title}`, eventOf(find(title)));
  });
}

test('aggregator / normalise / texts, lists and the record are cut to their limits, and each cut is listed', () => {
  const { pull_request: pull, ...rest } = Object(find('pull_request.opened').payload);
  const labels = Array.from({ length: LIST_LIMITS.labels + 1 }, (_, i) => ({ name: `l${i}` }));
  const long = { ...pull, title: 't'.repeat(2_000), body: 'b'.repeat(70_000), labels };
  const { data } = eventOf({ event: 'pull_request', payload: { ...rest, pull_request: long } });
  assert.equal(data.pullRequest?.title.length, TEXT_LIMITS.title);
  assert.equal(data.pullRequest?.body.length, TEXT_LIMITS.body);
  assert.equal(data.pullRequest?.labels.length, LIST_LIMITS.labels);
  assert.deepEqual(data.truncated, ['pullRequest.title', 'pullRequest.labels', 'pullRequest.body']);
});

test('aggregator / normalise / the deployment flag or the environment’s name decides whether it is production', () => {
  const { deployment, ...rest } = Object(find('deployment_status.created').payload);
  const payload = { ...rest, deployment: { ...deployment, production_environment: true } };
  assert.equal(eventOf({ event: 'deployment_status', payload }).data.deployment?.production, true);
});

interface EnvelopeCase {
  readonly id: string;
  readonly event: string;
  readonly payload: object;
  readonly has: Partial<MeshEvent>;
}

const issue = { number: 7, body: 'x', author_association: 'NONE', updated_at: '2026-01-01T10:00:00+02:00' };
/** @param from id of the repository that contains the branch; the base is in 1 */
const proposed = (from: number) => ({
  repository: { id: 1 },
  pull_request: { number: 3, user: { login: 'ann' }, author_association: 'MEMBER', head: { repo: { id: from } } },
});
const ARRIVAL = '2026-01-02T03:04:05.000Z';

const ENVELOPES: readonly EnvelopeCase[] = [
  { id: 'time is in UTC', event: 'issues', payload: { issue }, has: { time: '2026-01-01T08:00:00.000Z' } },
  {
    id: 'an event without time has the time of its arrival',
    event: 'issues',
    payload: { issue: { number: 7 } },
    has: { time: ARRIVAL },
  },
  {
    id: 'an event with an invalid time has the time of its arrival',
    event: 'issues',
    payload: { issue: { ...issue, updated_at: '2026-99-99T99:99:99Z' } },
    has: { time: ARRIVAL },
  },
  {
    id: 'a deletion has the time of its arrival',
    event: 'issues',
    payload: { action: 'deleted', issue },
    has: { time: ARRIVAL },
  },
  {
    id: 'the time of a push is in seconds',
    event: 'push',
    payload: { ref: 'refs/heads/main', pusher: {}, repository: { pushed_at: 1_767_323_000 } },
    has: { time: '2026-01-02T03:03:20.000Z' },
  },
  {
    id: 'an App is a bot',
    event: 'issues',
    payload: { issue, sender: { login: 'renovate[bot]', type: 'Bot' } },
    has: { actor: 'renovate[bot]', actortype: 'bot' },
  },
  {
    id: 'an account with the name of a bot is a bot',
    event: 'issues',
    payload: { issue, sender: { login: 'renovate[bot]', type: 'User' } },
    has: { actortype: 'bot' },
  },
  { id: 'a missing actor is unknown', event: 'issues', payload: { issue }, has: { actor: '', actortype: 'unknown' } },
  {
    id: 'the association of a comment is that of its author',
    event: 'issue_comment',
    payload: { action: 'created', issue, comment: { author_association: 'MEMBER' } },
    has: { authorassociation: 'MEMBER' },
  },
  {
    id: 'the association of a label event is that of the issue’s author',
    event: 'issues',
    payload: { action: 'labeled', issue, sender: { login: 'a-member' } },
    has: { authorassociation: 'NONE' },
  },
  {
    id: 'an unknown association becomes UNKNOWN',
    event: 'issues',
    payload: { issue: { ...issue, author_association: 'EMPEROR' } },
    has: { authorassociation: 'UNKNOWN' },
  },
  {
    id: 'hops are read from the body',
    event: 'issues',
    payload: { issue: { ...issue, body: '<!-- mindmesh:hops=2 -->' } },
    has: { hops: 2 },
  },
  {
    id: 'a person’s comment on an agent’s issue has no hops',
    event: 'issue_comment',
    payload: { issue: { ...issue, body: '<!-- mindmesh:hops=2 -->' }, comment: { body: 'thanks' } },
    has: { hops: 0 },
  },
  {
    id: 'hops of a push come from its branch',
    event: 'push',
    payload: { ref: 'refs/heads/mindmesh/hops-1/x', commits: [] },
    has: { hops: 1 },
  },
  {
    id: 'hops of a push come from its commits',
    event: 'push',
    payload: { ref: 'refs/heads/x', commits: [{ message: 'Add\n\n<!-- mindmesh:hops=3 -->' }] },
    has: { hops: 3 },
  },
  {
    id: 'an event of an org has the org as its source',
    event: 'projects_v2_item',
    payload: { action: 'edited', projects_v2_item: {}, organization: { login: 'acme' } },
    has: { source: 'https://github.com/acme', repository: '', subject: 'https://github.com/acme' },
  },
  {
    id: 'an event of an org on another server has that host in its source',
    event: 'projects_v2',
    payload: {
      projects_v2: {},
      organization: { login: 'tools', url: 'https://code.example.org/api/v3/orgs/tools' },
    },
    has: { source: 'https://code.example.org/tools', subject: 'https://code.example.org/tools' },
  },
  {
    id: 'an event of an org on github.com does not have the API as its source',
    event: 'projects_v2',
    payload: { projects_v2: {}, organization: { login: 'tools', url: 'https://api.github.com/orgs/tools' } },
    has: { source: 'https://github.com/tools' },
  },
  {
    id: 'a missing association of a comment is taken from an issue by the same author',
    event: 'issue_comment',
    payload: { issue: { ...issue, user: { login: 'ann' } }, comment: { body: 'x', user: { login: 'ann' } } },
    has: { authorassociation: 'NONE' },
  },
  {
    id: 'a missing association of a comment is not taken from an issue by someone else',
    event: 'issue_comment',
    payload: {
      issue: { ...issue, author_association: 'OWNER', user: { login: 'ann' } },
      comment: { body: 'x', user: { login: 'bob' } },
    },
    has: { authorassociation: 'UNKNOWN' },
  },
  {
    id: 'someone who pushes to a member’s fork does not get that member’s association',
    event: 'pull_request',
    payload: { action: 'synchronize', sender: { login: 'bob' }, ...proposed(2) },
    has: { authorassociation: 'UNKNOWN' },
  },
  {
    id: 'a member who pushes to an own fork keeps the association',
    event: 'pull_request',
    payload: { action: 'synchronize', sender: { login: 'ann' }, ...proposed(2) },
    has: { authorassociation: 'MEMBER' },
  },
  {
    id: 'a push to a branch of the repository has the association of the pull request’s author',
    event: 'pull_request',
    payload: { action: 'synchronize', sender: { login: 'bob' }, ...proposed(1) },
    has: { authorassociation: 'MEMBER' },
  },
  {
    id: 'an event that lacks its object means that something changed',
    event: 'issues',
    payload: { action: 'opened' },
    has: { kind: 'repository_changed', type: 'com.github.issues.opened' },
  },
  {
    id: 'an event without action has a type without one',
    event: 'push',
    payload: { ref: 'x' },
    has: { type: 'com.github.push' },
  },
  {
    id: 'a broken default branch has high severity',
    event: 'workflow_run',
    payload: {
      action: 'completed',
      repository: { default_branch: 'main' },
      workflow_run: { conclusion: 'failure', head_branch: 'main' },
    },
    has: { kind: 'needs_attention', severity: 'high' },
  },
  {
    id: 'an alert has its own severity',
    event: 'dependabot_alert',
    payload: { action: 'created', alert: { number: 1, security_advisory: { severity: 'moderate' } } },
    has: { kind: 'security_alert', severity: 'medium' },
  },
];

for (const { id, event, payload, has } of ENVELOPES) {
  test(`aggregator / normalise / ${id}`, () => {
    const made = eventOf({ event, payload });
    assert.deepEqual({ ...made, ...has }, made);
  });
}

const PROGRAM = { login: 'updates[bot]', type: 'Bot' };
const READ: readonly { id: string; event: string; payload: object; by: string | undefined }[] = [
  { id: 'an issue', event: 'issues', payload: { action: 'opened', issue }, by: undefined },
  { id: 'a bot’s issue', event: 'issues', payload: { issue: { ...issue, user: PROGRAM } }, by: 'bot' },
  {
    id: 'a person’s comment on a bot’s issue',
    event: 'issue_comment',
    payload: { issue: { ...issue, user: PROGRAM }, comment: { body: 'thanks' }, sender: { login: 'ann' } },
    by: 'bot',
  },
  {
    id: 'a bot’s pull request',
    event: 'pull_request',
    payload: { pull_request: { number: 3, user: PROGRAM } },
    by: undefined,
  },
  { id: 'a deleted issue', event: 'issues', payload: { action: 'deleted', issue }, by: 'nobody' },
  { id: 'a transferred issue', event: 'issues', payload: { action: 'transferred', issue }, by: 'nobody' },
  {
    id: 'an issue with a deleted comment',
    event: 'issue_comment',
    payload: { action: 'deleted', issue, comment: {} },
    by: undefined,
  },
  { id: 'a deleted branch', event: 'push', payload: { ref: 'refs/heads/old', deleted: true }, by: 'nobody' },
  { id: 'a locked issue', event: 'issues', payload: { issue: { ...issue, locked: true } }, by: 'nobody' },
  { id: 'an archived repository', event: 'issues', payload: { issue, repository: { archived: true } }, by: 'nobody' },
];
for (const { id, event, payload, by } of READ) {
  test(`aggregator / normalise / ${id} is read by ${by ?? 'people'}`, () => {
    assert.equal(eventOf({ event, payload }).data.readers, by);
  });
}

test('aggregator / normalise / the commit of an annotated tag is the one it points to', () => {
  const payload = { ref: 'refs/tags/v2', after: 'a'.repeat(40), head_commit: { id: 'c'.repeat(40) } };
  assert.equal(eventOf({ event: 'push', payload }).data.push?.after, 'c'.repeat(40));
  const deleted = { ...payload, after: '0'.repeat(40), head_commit: null };
  assert.equal(eventOf({ event: 'push', payload: deleted }).data.push?.after, '0'.repeat(40));
});

test('aggregator / normalise / an event does not contain the secret that an alert found', () => {
  const payload = {
    action: 'created',
    alert: { number: 1, secret_type: 'aws_key', secret: 'AKIA-do-not-keep', state: 'open' },
  };
  const made = eventOf({ event: 'secret_scanning_alert', payload });
  assert.equal(made.data.alert?.labels.type, 'aws_key');
  assert.equal(JSON.stringify(made).includes('do-not-keep'), false);
});

function find(title: string): Webhook {
  const webhook = webhooks.find((each) => titleOf(each) === title);
  assert.ok(webhook, `no example of ${title}`);
  return webhook;
}

function eventOf(webhook: Webhook): MeshEvent {
  const delivery = readWebhook(webhook);
  assert.equal(delivery.status, 'event', JSON.stringify(delivery));
  assert.ok(delivery.status === 'event');
  return delivery.event;
}

/** The fields of an example’s event that the golden table shows. */
function lineOf(webhook: Webhook, index: number): string {
  const delivery = readWebhook(webhook, `example-${index}`);
  const title = titleOf(webhook);
  if (delivery.status !== 'event') return `${index} ${title}: ${delivery.status}`;
  const { kind, subject, actor, time } = delivery.event;
  return `${index} ${title}: ${kind} of ${subject} by ${actor || 'nobody'} at ${time}`;
}
