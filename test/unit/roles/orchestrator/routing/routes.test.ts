import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reviews } from '../../../../../agents/review/routing/reviews.ts';
import type { Kind, MeshEvent } from '../../../../../protocols/events/event.ts';
import { KINDS } from '../../../../../protocols/events/event-constants.ts';
import { GENERALS, UNROUTED_GENERAL } from '../../../../../protocols/generals.ts';
import type { FileRule } from '../../../../../protocols/work/route.ts';
import { GITHUB_EVENTS } from '../../../../../roles/aggregator/github/events.ts';
import { DEFAULT_ROUTES } from '../../../../../roles/orchestrator/routing/default-routes.ts';
import { mergeRoutes, routeEvent, UNROUTED_RULE } from '../../../../../roles/orchestrator/routing/routes.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { eventOf, issue, pullRequest } from '../samples.ts';

function wantsOf(event: MeshEvent, file: readonly FileRule[] = [], defaults = true): string[] {
  const { demands } = routeEvent(event, mergeRoutes(file, { defaults }), UNROUTED_GENERAL);
  return demands.map(({ general, strategy }) => `${general} ${strategy}`);
}

/** Default routes for each kind that GitHub sends. The event type may add more. */
const ROUTED: Record<Kind, readonly string[]> = {
  review_started: ['code-review-general load_balanced', 'quality-assurance-general load_balanced'],
  review_submitted: ['code-review-general load_balanced', 'quality-assurance-general load_balanced'],
  needs_attention: ['triage-general broadcast', 'priority-general broadcast'],
  commit_graph: ['analytics-general round_robin', 'metrics-general round_robin'],
  pr_created: [
    'architecture-general broadcast',
    'security-general broadcast',
    'code-review-general broadcast',
    'deployment-general round_robin',
    'quality-assurance-general round_robin',
  ],
  pr_merged: ['deployment-general round_robin', 'documentation-general round_robin'],
  pr_closed: ['deployment-general round_robin'],
  issue_opened: ['product-owner-general round_robin', 'triage-general round_robin', 'priority-general round_robin'],
  issue_labeled: ['product-owner-general round_robin'],
  issue_commented: ['product-owner-general round_robin'],
  issue_updated: ['product-owner-general round_robin'],
  issue_closed: ['product-owner-general round_robin'],
  pr_commented: [],
  review_commented: [],
  checks_requested: [],
  status_changed: [],
  workflow_progressed: [],
  workflow_completed: [],
  pr_updated: [],
  pr_labeled: [],
  commit_commented: [],
  deployment_created: [],
  deployment_status: [],
  release_published: [],
  release_changed: [],
  discussion: [],
  security_alert: ['security-general round_robin'],
  repository_changed: [],
  access_changed: [],
  project_changed: [],
  // Kinds that no route can know.
  check_completed: ['general-purpose-general round_robin'],
  run_requested: ['general-purpose-general round_robin'],
  question: ['general-purpose-general round_robin'],
  other: ['general-purpose-general round_robin'],
};

for (const kind of KINDS) {
  const wants = ROUTED[kind];
  test(`orchestrator / routes / by default ${kind} goes to ${wants.join(', ') || 'nobody'}`, () => {
    assert.deepEqual(wantsOf(eventOf({ kind })), wants);
  });
}

const TYPED: readonly { kind: Kind; type: string; wants: readonly string[] }[] = [
  { kind: 'check_completed', type: 'com.github.check_suite.completed', wants: ['deployment-general round_robin'] },
  { kind: 'check_completed', type: 'com.github.status', wants: ['deployment-general round_robin'] },
  { kind: 'check_completed', type: 'com.github.check_run.completed', wants: [] },
  { kind: 'check_completed', type: 'dev.acme.ci', wants: ['general-purpose-general round_robin'] },
  {
    kind: 'deployment_status',
    type: 'com.github.deployment_status.created',
    wants: ['deployment-general round_robin'],
  },
  { kind: 'deployment_status', type: 'com.github.page_build', wants: [] },
  { kind: 'release_published', type: 'dev.acme.release', wants: ['general-purpose-general round_robin'] },
  { kind: 'access_changed', type: 'com.github.team_add', wants: [] },
  { kind: 'access_changed', type: 'com.github.public', wants: ['security-general round_robin'] },
  { kind: 'access_changed', type: 'com.github.repository.publicized', wants: ['security-general round_robin'] },
  { kind: 'security_alert', type: 'com.github.code_scanning_alert.fixed', wants: [] },
  { kind: 'security_alert', type: 'com.github.dependabot_alert.dismissed', wants: ['security-general round_robin'] },
  { kind: 'issue_updated', type: 'com.github.issues.edited', wants: ['product-owner-general round_robin'] },
  { kind: 'issue_updated', type: 'com.github.issues.assigned', wants: [] },
  { kind: 'issue_updated', type: 'com.github.sub_issues.sub_issue_added', wants: [] },
  { kind: 'issue_closed', type: 'com.github.issues.deleted', wants: [] },
  { kind: 'issue_updated', type: 'dev.mindmesh.approval', wants: ['product-owner-general round_robin'] },
  {
    kind: 'needs_attention',
    type: 'com.github.deployment_status.created',
    wants: ['triage-general broadcast', 'priority-general broadcast', 'deployment-general round_robin'],
  },
];
for (const { kind, type, wants } of TYPED) {
  test(`orchestrator / routes / by default ${type} of kind ${kind} goes to ${wants.join(', ') || 'nobody'}`, () => {
    assert.deepEqual(wantsOf(eventOf({ kind, type })), wants);
  });
}

test('orchestrator / routes / the push of a deleted branch goes to nobody', () => {
  assert.deepEqual(wantsOf(eventOf({ kind: 'commit_graph', data: { readers: 'nobody' } })), []);
});

test('orchestrator / routes / a reply in a thread starts no reviewer, but reaches the developer', () => {
  const journal = new MemoryJournal();
  const reviews = new Reviews({}, { journal, tables: journal.tables });
  const generals = (state: string, body: string, more = {}) => {
    const review = { id: 1, author: 'eli', url: '', state, body };
    const event = eventOf({ kind: 'review_submitted', data: { review } });
    const standing = { trust: 'member', review: reviews.classify(event), ...more } as const;
    return routeEvent(event, DEFAULT_ROUTES, UNROUTED_GENERAL, standing).demands.map(({ general }) => general);
  };
  assert.deepEqual(generals('commented', ''), []);
  assert.deepEqual(generals('commented', '', { development: 'reviewed' }), ['developer-general']);
  assert.equal(generals('commented', 'Have a look at the rounding.').length, 2);
  assert.equal(generals('approved', '').length, 2);
});

test('orchestrator / routes / a pull request that a poll finds abandoned costs no review, until it is reopened', () => {
  const journal = new MemoryJournal();
  const reviews = new Reviews({}, { journal, tables: journal.tables });
  const count = (kind: Kind, action: string, state: 'open' | 'closed', merged = false) => {
    const data = { action, pullRequest: { ...pullRequest({ base: 'main' }), state, merged } };
    const event = eventOf({ kind, type: `com.github.pull_request.${action}`, data });
    const standing = { trust: 'member', review: reviews.classify(event) } as const;
    return routeEvent(event, DEFAULT_ROUTES, UNROUTED_GENERAL, standing).demands.length;
  };
  assert.equal(count('pr_created', 'opened', 'closed'), 0);
  assert.equal(count('pr_created', 'opened', 'closed', true), 5);
  assert.equal(count('pr_updated', 'reopened', 'open'), 4);
});

const bot = { actortype: 'bot', actor: 'renovate[bot]' } as const;
test('orchestrator / routes / a bot’s edit of an issue does not count as an answer', () => {
  const edited = eventOf({ kind: 'issue_updated', type: 'com.github.issues.edited', ...bot });
  assert.deepEqual(wantsOf(edited), []);
});

test('orchestrator / routes / every GitHub event has a route, except those that custom scripts trigger', () => {
  const kinds = Object.entries(GITHUB_EVENTS).flatMap(([event, { actions = {}, otherwise }]) =>
    [...Object.entries(actions), ['other', otherwise] as const].flatMap(([action, rule]) =>
      // If the payload decides the kind, it is one of the kinds that other actions have.
      typeof rule === 'string' && rule !== 'not-ours' ? [{ kind: rule, type: `com.github.${event}.${action}` }] : [],
    ),
  );
  const unrouted = kinds.filter(({ kind, type }) => {
    const { rules } = routeEvent(eventOf({ kind, type }), mergeRoutes([]), UNROUTED_GENERAL);
    return rules.includes(UNROUTED_RULE);
  });
  assert.deepEqual(unrouted, [{ kind: 'other', type: 'com.github.repository_dispatch.other' }]);
});

const changed = (type: string, file: readonly FileRule[] = []) => {
  const event = eventOf({ kind: 'pr_updated', type, data: { pullRequest: pullRequest({ base: 'main' }) } });
  const standing = { trust: 'member', review: 'changed' } as const;
  const { rules, demands } = routeEvent(event, mergeRoutes(file), UNROUTED_GENERAL, standing);
  return { rules, wants: demands.map(({ general, strategy }) => `${general} ${strategy}`) };
};

test('orchestrator / routes / new commits go to the reviewers that an opened pull request gets', () => {
  const { rules, wants } = changed('com.github.pull_request.synchronize');
  assert.deepEqual(rules, ['new-commits', 'pr-created', 'pull-request-opened', 'pull-request-updated']);
  assert.deepEqual(wants, [
    'architecture-general broadcast',
    'security-general broadcast',
    'code-review-general broadcast',
    'quality-assurance-general round_robin',
  ]);
});

test('orchestrator / routes / choosing the reviewers of opened pull requests also chooses those of new commits', () => {
  const mine = { name: 'pr-created', match: { kind: 'pr_created', branch: 'main' }, generals: ['security', 'triage'] };
  const none = { name: 'pull-request-opened', enabled: false };
  const push = 'com.github.pull_request.synchronize';
  assert.deepEqual(changed(push, [mine, none]).wants, ['security-general round_robin']);
  assert.deepEqual(changed(push, [{ ...mine, match: { kind: 'pr_created', branch: 'next' } }, none]).wants, []);
  assert.deepEqual(changed(push, [{ name: 'new-commits', enabled: false }]).wants, []);
});

test('orchestrator / routes / the event that completes label and approval goes to the developer, a label alone does not', () => {
  const labeled = eventOf({ kind: 'issue_labeled', data: { issue: issue(['ready-for-dev']), label: 'ready-for-dev' } });
  assert.deepEqual(wantsOf(labeled), ['product-owner-general round_robin']);
  for (const kind of ['issue_labeled', 'issue_commented', 'issue_updated'] as const) {
    const standing = { trust: 'member', development: 'begins' } as const;
    const { demands } = routeEvent({ ...labeled, kind }, mergeRoutes([]), UNROUTED_GENERAL, standing);
    assert.deepEqual(
      demands.map(({ general }) => general),
      ['product-owner-general', 'developer-general'],
      kind,
    );
  }
});

for (const [development, general] of [
  ['reviewed', 'developer-general'],
  ['approved', 'deployment-general'],
] as const) {
  test(`orchestrator / routes / the pull request of a developer that is ${development} goes to the ${general}, other reviews do not`, () => {
    const review = eventOf({ kind: 'review_submitted' });
    const { demands } = routeEvent(review, mergeRoutes([]), UNROUTED_GENERAL, { trust: 'member', development });
    assert.ok(demands.some((want) => want.general === general));
    assert.ok(!wantsOf(review).join().includes(general));
  });
}

test('orchestrator / routes / default routes name only shipped generals, and each rule name is unique', () => {
  const names = GENERALS.map(({ name }) => name);
  for (const { generals } of DEFAULT_ROUTES)
    for (const general of generals) assert.ok(names.includes(general), general);
  assert.equal(new Set(DEFAULT_ROUTES.map(({ name }) => name)).size, DEFAULT_ROUTES.length);
});

test('orchestrator / routes / a general named twice counts once, for the first rule, and the repetition is recorded', () => {
  const { demands, repeated, rules } = routeEvent(eventOf({ kind: 'pr_merged' }), DEFAULT_ROUTES, UNROUTED_GENERAL);
  assert.deepEqual(rules, ['pr-merged', 'pull-request-closed']);
  assert.deepEqual(
    demands.map(({ general, rule }) => [general, rule]),
    [
      ['deployment-general', 'pr-merged'],
      ['documentation-general', 'pr-merged'],
    ],
  );
  assert.deepEqual(repeated, [{ general: 'deployment-general', rule: 'pull-request-closed' }]);
});

test('orchestrator / routes / the most urgent rule sets the priority of the event, and each general keeps its own', () => {
  const { priority, demands } = routeEvent(eventOf(), DEFAULT_ROUTES, UNROUTED_GENERAL);
  assert.equal(priority, 'high');
  assert.deepEqual(
    demands.map((want) => want.priority),
    ['high', 'high', 'high', 'normal', 'normal'],
  );
});

test('orchestrator / routes / rules of the file come first, so that their strategy wins', () => {
  const file = [
    { name: 'mine', match: { kind: 'pr_created' }, generals: ['security'], strategy: 'capability' },
  ] as const;
  const wants = wantsOf(eventOf(), file);
  assert.deepEqual(wants.slice(0, 2), ['security-general capability', 'architecture-general broadcast']);
  assert.equal(wants.length, 5);
});

test('orchestrator / routes / a file rule replaces the default of the same name entirely', () => {
  const file = [{ name: 'issue-labeled', match: { kind: 'issue_labeled' }, generals: ['triage'] }] as const;
  assert.deepEqual(wantsOf(eventOf({ kind: 'issue_labeled' }), file), ['triage-general round_robin']);
});

test('orchestrator / routes / a default can be disabled', () => {
  assert.deepEqual(wantsOf(eventOf({ kind: 'issue_labeled' }), [{ name: 'issue-labeled', enabled: false }]), [
    'general-purpose-general round_robin',
  ]);
});

test('orchestrator / routes / a rule without generals drops matching events', () => {
  const file = [{ name: 'quiet', match: { kind: 'discussion' }, generals: [] }] as const;
  assert.deepEqual(wantsOf(eventOf({ kind: 'discussion' }), file), []);
});

test('orchestrator / routes / an agent’s comment triggers no other agent, but its actions and people’s comments do', () => {
  const everything = [{ name: 'all', match: {}, generals: ['triage-general'] }] as const;
  const said = ['pr_commented', 'issue_commented', 'commit_commented', 'review_submitted', 'review_commented'] as const;
  for (const kind of said) {
    assert.deepEqual(wantsOf(eventOf({ kind, hops: 1 }), everything), [], kind);
    assert.ok(wantsOf(eventOf({ kind, hops: 0 }), everything).includes('triage-general round_robin'), kind);
  }
  const comment = { id: 1, body: '', author: 'mesh-bot', url: '' };
  const edited = eventOf({ kind: 'pr_updated', hops: 1, data: { comment } });
  assert.deepEqual(wantsOf(edited, everything), [], 'nor does an edit');
  for (const kind of ['pr_created', 'commit_graph', 'check_completed'] as const) {
    assert.ok(wantsOf(eventOf({ kind, hops: 1 }), everything).includes('triage-general round_robin'), kind);
  }
  const { rules } = routeEvent(eventOf({ kind: 'pr_commented', hops: 1 }), DEFAULT_ROUTES, UNROUTED_GENERAL);
  assert.deepEqual(rules, ['own-words']);
});

test('orchestrator / routes / without defaults only the file counts', () => {
  assert.deepEqual(wantsOf(eventOf(), [], false), ['general-purpose-general round_robin']);
});

test('orchestrator / routes / a rule without a name is called by its position, and every rule has an origin', () => {
  const routes = mergeRoutes([{ generals: ['qa'] }, { name: 'b', generals: ['triage-general'] }]);
  assert.deepEqual(
    routes.slice(0, 3).map(({ name, origin }) => [name, origin]),
    [
      ['route-1', 'file'],
      ['b', 'file'],
      ['needs-attention', 'default'],
    ],
  );
  assert.deepEqual(routes[0]?.generals, ['quality-assurance-general']);
});

const asked = (data: NonNullable<MeshEvent['data']['asked']>) => eventOf({ data: { asked: data } });

test('orchestrator / routes / the caller of distribute may choose generals, strategy and clusters', () => {
  const event = asked({ generals: ['triage', 'qa'], strategy: 'load_balanced', clusters: ['dev'], priority: 'high' });
  const { rules, demands } = routeEvent(event, DEFAULT_ROUTES, UNROUTED_GENERAL);
  assert.deepEqual(rules, ['asked']);
  assert.deepEqual(
    demands.map(({ general, strategy, priority, clusters }) => [general, strategy, priority, clusters]),
    [
      ['triage-general', 'load_balanced', 'high', ['dev']],
      ['quality-assurance-general', 'load_balanced', 'high', ['dev']],
    ],
  );
});

test('orchestrator / routes / choosing only clusters keeps the routes', () => {
  const { rules, demands } = routeEvent(asked({ clusters: ['dev'] }), DEFAULT_ROUTES, UNROUTED_GENERAL);
  assert.deepEqual(rules, ['pr-created', 'pull-request-opened']);
  assert.ok(demands.every(({ clusters }) => clusters?.join() === 'dev'));
});

test('orchestrator / routes / invalid general names and unknown strategies are ignored', () => {
  const event = asked({ generals: ['Not A General', 'triage'], strategy: 'guess' });
  assert.deepEqual(wantsOf(event), ['triage-general round_robin']);
  assert.deepEqual(wantsOf(asked({ generals: ['../x'] })).length, 5);
});

test('orchestrator / routes / routing also decides the trust', () => {
  const rules = mergeRoutes([{ name: 'inner', match: { trust: 'member' }, generals: ['triage'] }], { defaults: false });
  assert.equal(routeEvent(eventOf(), rules, UNROUTED_GENERAL).trust, 'member');
  const stranger = routeEvent(eventOf({ authorassociation: 'NONE' }), rules, UNROUTED_GENERAL);
  assert.deepEqual([stranger.trust, ...stranger.rules], ['stranger', 'unrouted']);
});
