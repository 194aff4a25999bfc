import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptOffer, decideAccept, decideShare, shareEvent } from '../../../../../roles/policy/orgs/decide.ts';
import type { ShareQuestion } from '../../../../../roles/policy/orgs/questions.ts';
import { NO_POLICY } from '../../../../../roles/policy/orgs/schema.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { meshEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { policyWith } from './policies.ts';

const QUESTION: ShareQuestion = {
  org: 'globex',
  general: 'security-general',
  kind: 'pr_created',
  repository: 'acme/app',
  labels: [],
  private: false,
};

interface Case {
  readonly id: string;
  /** One rule of `share`, in YAML. */
  readonly rule: string;
  readonly asked?: Partial<ShareQuestion>;
  readonly allowed: boolean;
}

const SHARE: readonly Case[] = [
  { id: 'a rule without conditions covers what is public', rule: '{}', allowed: true },
  { id: 'a private repository needs a rule that says so', rule: '{}', asked: { private: true }, allowed: false },
  { id: 'private: true', rule: '{ private: true }', asked: { private: true }, allowed: true },
  { id: 'security alerts are never public', rule: '{}', asked: { kind: 'security_alert' }, allowed: false },
  { id: 'no repository is public', rule: '{}', asked: { repository: '' }, allowed: false },
  { id: 'one of several kinds', rule: '{ kinds: [pr_updated, pr_created] }', allowed: true },
  { id: 'another kind', rule: '{ kinds: pr_updated }', allowed: false },
  { id: 'all repositories of an owner', rule: '{ repositories: acme/* }', allowed: true },
  { id: 'the case of names', rule: '{ repositories: Acme/App }', allowed: true },
  { id: 'an excluded repository', rule: '{ repositories: [acme/*, "!acme/app"] }', allowed: false },
  {
    id: 'a repository excluded by its earlier name',
    rule: '{ repositories: [acme/*, "!acme/payroll"] }',
    asked: { knownAs: 'acme/payroll' },
    allowed: false,
  },
  {
    id: 'a repository that had a shared name earlier',
    rule: '{ repositories: acme/site }',
    asked: { knownAs: 'acme/site' },
    allowed: false,
  },
  ...(
    [
      ['acme/*', false],
      ['git.example/acme/*', true],
      ['["*", "!git.example/acme/app"]', false],
      ['["*", "!acme/app"]', false],
      ['["*", "!https://git.example/acme/app"]', false],
      ['["*", "!git.example/acme/other"]', true],
    ] as const
  ).map(([list, allowed]) => ({
    id: `a repository at Gitea, and ${list}`,
    rule: `{ repositories: ${list} }`,
    asked: { repository: 'git.example/acme/app' },
    allowed,
  })),
  {
    id: 'excluded with the host of an Enterprise Server',
    rule: '{ repositories: [acme/*, "!ghe.example/acme/app"] }',
    allowed: false,
  },
  { id: 'a missing label', rule: '{ labels: partner }', allowed: false },
  { id: 'a label', rule: '{ labels: partner }', asked: { labels: ['bug', 'Partner'] }, allowed: true },
  { id: 'an excluded label', rule: '{ labels: "!embargo" }', asked: { labels: ['bug', 'Embargo'] }, allowed: false },
  { id: 'no severity', rule: '{ severity: [high, critical] }', allowed: false },
  { id: 'a severity', rule: '{ severity: [high, critical] }', asked: { severity: 'high' }, allowed: true },
  { id: 'the short name of a general', rule: '{ generals: security }', allowed: true },
  { id: 'another general', rule: '{ generals: triage }', allowed: false },
  { id: 'another org', rule: '{}', asked: { org: 'initech' }, allowed: false },
];

for (const { id, rule, asked, allowed } of SHARE) {
  test(`policy / orgs / share / ${id}: ${allowed ? 'allowed' : 'denied'}`, () => {
    assert.equal(decideShare(policyWith('share:', `  - ${rule}`), { ...QUESTION, ...asked }).allowed, allowed);
  });
}

test('policy / orgs / share / findings are published only if the rule says so', () => {
  const opened = pullRequestEvent();
  const event = { ...opened, data: { ...opened.data, private: false } };
  const publishOf = (rule: string) => {
    const decision = shareEvent(policyWith(`share: [${rule}]`), { org: 'globex', general: 'x', event }, maskSecrets);
    return decision.allowed && decision.publish;
  };
  assert.deepEqual([publishOf('{}'), publishOf('{ publish: true }')], [undefined, true]);
});

test('policy / orgs / share / the first rule that allows it decides what leaves', () => {
  const policy = policyWith('share:', '  - { kinds: pr_merged }', '  - { name: plain }', '  - { fields: text }');
  const event = pullRequestEvent();
  const decision = shareEvent(
    policy,
    { org: 'globex', general: 'x', event: { ...event, data: { ...event.data, private: false } } },
    maskSecrets,
  );
  assert.ok(decision.allowed);
  assert.deepEqual([decision.rule, decision.event.data.pullRequest?.body], ['plain', '']);
});

test('policy / orgs / share / an event counts as private unless its payload says otherwise', () => {
  const share = (event: ReturnType<typeof meshEvent>) =>
    shareEvent(policyWith('share: [{}]'), { org: 'globex', general: 'x', event }, maskSecrets).allowed;
  const alert = { name: 'Leaked token', status: 'open', summary: '', labels: {} };
  assert.equal(share(meshEvent({ data: { private: false } })), true);
  assert.equal(share(meshEvent({ data: {} })), false);
  assert.equal(share(meshEvent({ kind: 'needs_attention', data: { private: false, alert } })), false);
});

test('policy / orgs / share / what another org sent is never passed on', () => {
  const policy = policyWith('share: [{ private: true }]');
  const share = (fields: object) =>
    shareEvent(policy, { org: 'globex', general: 'x', event: meshEvent(fields) }, maskSecrets).allowed;
  const received = { id: 'org-initech:0123', repository: '', subject: 'org/initech/event-1' };
  assert.equal(share(received), false);
  assert.equal(share({ ...received, id: 'replay:1' }), false);
  assert.equal(share({ repository: 'org/app', subject: 'org/app#7' }), true);
});

test('policy / orgs / accept / only the named generals, and with approval unless the rule says none', () => {
  const policy = policyWith(
    'accept:',
    '  - { generals: triage, kinds: issue_opened, approval: none }',
    '  - { generals: [triage, qa] }',
  );
  const accept = (general: string, kind: 'issue_opened' | 'pr_created') =>
    acceptOffer(policy, 'globex', { general, event: { kind } });
  assert.deepEqual(accept('triage-general', 'issue_opened'), { allowed: true, rule: 'accept-1', needsApproval: false });
  assert.deepEqual(accept('triage-general', 'pr_created'), { allowed: true, rule: 'accept-2', needsApproval: true });
  assert.equal(accept('quality-assurance-general', 'pr_created').allowed, true);
  assert.equal(accept('developer-general', 'issue_opened').allowed, false);
  assert.equal(
    acceptOffer(policy, 'initech', { general: 'triage-general', event: { kind: 'pr_created' } }).allowed,
    false,
  );
});

test('policy / orgs / denials / they name the rule that nearly fits, and the line that would allow it', () => {
  const policy = policyWith('share: [{ name: reviews, repositories: acme/app }]');
  assert.deepEqual(decideShare(policy, { ...QUESTION, private: true }), {
    allowed: false,
    reason: 'no rule shares private pr_created of acme/app with security-general of globex',
    fix: 'Change `private` of the rule reviews, or add to `orgs.globex.share`: `- { kinds: pr_created, repositories: acme/app, generals: security-general, private: true }`',
  });
  assert.deepEqual(decideAccept(policy, QUESTION), {
    allowed: false,
    reason: 'no rule accepts pr_created of globex for security-general',
    fix: 'Add to `orgs.globex.accept`: `- { generals: security-general, kinds: pr_created }`',
  });
  assert.deepEqual(decideShare(NO_POLICY, QUESTION), {
    allowed: false,
    reason: 'the policy does not list globex',
    fix: 'Add globex to `orgs`, with its keys.',
  });
});
