import assert from 'node:assert/strict';
import test from 'node:test';
import { checkTriggers } from '../../../../operator/definitions/triggers.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { generalOf } from '../../protocols/definitions/parsing.ts';

const POLLING = { webhooks: [], polls: ['0badcafe'], forges: ['git.acme.test'] };
const GITEA = { webhooks: ['gitea'] };
const GITHUB = { webhooks: ['github'] };
const GRAFANA = { webhooks: ['grafana'] };

const CASES: readonly (readonly [when: string, aggregators: Partial<NodeCard>[], expected?: RegExp])[] = [
  ['release_published', [POLLING], /^warning billing\.md gets no release_published from Gitea: .*needs a webhook/],
  ['release_published', [POLLING, GITEA]],
  ['release_published', [{ webhooks: ['gitlens'] }]],
  ['release_published', [GITHUB], /^note .*unless the webhook subscribes/],
  ['commit_graph', [POLLING, GITHUB], /^warning .*from Gitea/],
  ['{ events: commit_graph, repositories: acme/* }', [POLLING, GITHUB]],
  ['workflow_completed', [GITEA], /^warning .*only GitHub/],
  ['[pull_request, issue, pr_merged, issue_commented, review_started]', [POLLING]],
  ['ci_failed', [POLLING], /^note .*only for open pull requests/],
  ['{ events: ci_failed, branches: main }', [POLLING], /^warning .*need a webhook/],
  ['ci_failed', [GITEA]],
  ['alert', [GITHUB], /^warning .*no alerts/],
  ['[alert, needs_attention]', [POLLING, GRAFANA]],
  ['needs_attention\noutput: issue', [POLLING, GRAFANA], /needs a webhook/],
  ['[issue, pull_request]', [GRAFANA], /^warning .*no events from a forge/],
  ['{ schedule: "@daily" }', [GRAFANA]],
];

test('definitions / triggers / one that no source of the mesh sends is reported once', () => {
  for (const [when, aggregators, expected] of CASES) {
    const cards = aggregators.map((card) => cardOf('agg', { roles: ['aggregator'], ...card }));
    const found = checkTriggers(generalOf(`when: ${when}`), cards).map(({ level, problem }) => `${level} ${problem}`);
    assert.equal(found.length, expected ? 1 : 0, `${when}: ${found}`);
    assert.match(found.join(), expected ?? /^$/);
  }
});
