import assert from 'node:assert/strict';
import test from 'node:test';
import { buildExplainView } from '../../../../operator/events/explain-view.ts';
import { ExplainViewSchema } from '../../../../protocols/api/operator.ts';
import { explainNoGeneral, formatTrust } from '../../../../protocols/display/explain-text.ts';
import { foldEventHistory } from '../../../../roles/replica/queries/fold-history.ts';
import { epochNumber, peerNamed } from '../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import {
  AT,
  candidateOf,
  distributionOf,
  EVENT_ID,
  eventFact,
  factOf,
  planOf,
  RESULT,
  workFacts,
} from '../../../fakes/facts.ts';

const names = new Map([
  [peerNamed('agg'), 'aggregator'],
  [peerNamed('boss'), 'orchestrator'],
  [peerNamed('gen'), 'reviewers'],
  [peerNamed('bystander'), 'bystander'],
]);
const plan = planOf('security-general', [candidateOf('gen', 0), candidateOf('gone')]);
const waiting = [{ general: 'x-general', cluster: 'dev', reason: 'nobody offers it' }];

test('operator / explain / tells the arrival, the decision, each task and what is awaited', () => {
  const offers = [
    { slot: plan.slot, to: peerNamed('gen'), at: AT + 15, answer: 'accept' },
    { slot: planOf('triage-general', []).slot, to: peerNamed('gen'), at: AT + 15, answer: 'busy' },
  ];
  const story = foldEventHistory(EVENT_ID, [
    eventFact(),
    factOf('boss', 1, distributionOf([plan], waiting)),
    ...workFacts('gen', plan.slot, 'accepted', 'started', 'done'),
    factOf('boss', 2, { v: 1, at: AT + 40, type: 'settled', eventId: EVENT_ID, outcome: 'done' }),
  ]);
  const view = buildExplainView(story, { names, offers, owner: peerNamed('boss') });
  assert.partialDeepStrictEqual(view, {
    eventId: EVENT_ID,
    kind: 'pr_created',
    title: 'com.github.pull_request.opened',
    receivedAt: AT,
    receivedBy: peerNamed('agg'),
    position: `${peerNamed('agg')}/${epochNumber(1)}/1`,
    owner: peerNamed('boss'),
    rule: 'pull-requests',
    strategy: 'broadcast',
    priority: 'normal',
    revision: 0,
    distributedAt: AT + 10,
    distributedBy: peerNamed('boss'),
    trust: 'member',
    waiting,
    settled: { at: AT + 40, outcome: 'done' },
    tasks: [
      {
        slot: plan.slot,
        general: 'security-general',
        rule: 'pull-requests',
        state: 'done',
        acceptedBy: peerNamed('gen'),
        attempts: [{ number: 1, by: peerNamed('gen'), startedAt: AT + 20 }],
        result: RESULT,
        offers: [{ to: peerNamed('gen'), at: AT + 15, answer: 'accept' }],
      },
    ],
  });
  assert.deepEqual(ExplainViewSchema.parse(view), view);
});

test('operator / explain / names only the nodes it speaks of and knows', () => {
  const story = foldEventHistory(EVENT_ID, [eventFact(), factOf('boss', 1, distributionOf([plan]))]);
  assert.deepEqual(buildExplainView(story, { names, offers: [] })?.names, {
    [peerNamed('agg')]: 'aggregator',
    [peerNamed('boss')]: 'orchestrator',
    [peerNamed('gen')]: 'reviewers',
  });
});

test('operator / explain / a failed attempt carries its code and message', () => {
  const story = foldEventHistory(EVENT_ID, [
    eventFact(),
    factOf('boss', 1, distributionOf([plan])),
    ...workFacts('gen', plan.slot, 'accepted', 'started', 'failed'),
  ]);
  const [task] = buildExplainView(story, { names, offers: [] })?.tasks ?? [];
  assert.equal(task?.state, 'failed');
  assert.equal(task?.attempts[0]?.error, 'model-unavailable: no answer');
});

test('operator / explain / an event that nobody decided on has no decision and no tasks', () => {
  const view = buildExplainView(foldEventHistory(EVENT_ID, [eventFact()]), { names, offers: [] });
  assert.equal(view?.distributedAt, undefined);
  assert.deepEqual([view?.tasks, view?.waiting], [[], []]);
  assert.deepEqual(ExplainViewSchema.parse(view), view);
});

test('operator / explain / there is nothing to tell while only the decision is here', () => {
  const story = foldEventHistory(EVENT_ID, [factOf('boss', 1, distributionOf([plan]))]);
  assert.equal(buildExplainView(story, { names, offers: [] }), undefined);
});

test('operator / explain / a task waits for a service while no node takes it, and until the first that tries again', () => {
  const story = foldEventHistory(EVENT_ID, [eventFact(), factOf('boss', 1, distributionOf([plan]))]);
  const rest = { since: AT, retryAt: AT + 5_000, service: 'github' };
  const waitsWith = (...rests: readonly (typeof rest | undefined)[]) =>
    buildExplainView(story, { names, offers: [], circuitsOf: () => rests })?.tasks[0]?.waitsFor;
  assert.deepEqual(waitsWith({ ...rest, retryAt: AT + 9_000 }, rest), { service: 'github', until: AT + 5_000 });
  assert.equal(waitsWith(rest, undefined), undefined);
  assert.equal(waitsWith(), undefined);
});

test('operator / explain / says for which event somebody reviews the same commit', () => {
  const decision = distributionOf([]);
  const reviewedFor = [{ general: 'security-general', rule: 'review-started', eventId: EVENT_ID }];
  const story = foldEventHistory(EVENT_ID, [eventFact(), factOf('boss', 1, { ...decision, reviewedFor })]);
  const view = buildExplainView(story, { names, offers: [] });
  assert.deepEqual(view?.reviewedFor, [{ general: 'security-general', eventId: EVENT_ID }]);
});

test('operator / explain / says that a command was ignored, and calls no operator a stranger', () => {
  const decided = factOf('boss', 1, { ...distributionOf([]), rule: 'pull-request-commented' });
  const story = foldEventHistory(EVENT_ID, [eventFact(), decided]);
  const because = (body: string) => {
    const comment = { id: 1, author: 'ada', url: '', body };
    const event = pullRequestEvent();
    const said = { ...event, kind: 'pr_commented', data: { ...event.data, comment } } as const;
    return explainNoGeneral(
      buildExplainView({ ...story, event: said }, { names, offers: [] }) ?? assert.fail('no view'),
    );
  };
  assert.match(because('/mindmesh review'), /^the command was ignored/);
  assert.equal(because('Thanks!'), 'the matching rule lists no generals');
  assert.equal(formatTrust({ type: 'dev.mindmesh.approval', trust: 'stranger' }), 'operator');
});
