import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listNarrowedReviews } from '../../../../../agents/review/routing/narrowed-reviews.ts';
import { buildSyntheticEvent } from '../../../../../daemon/commands/cli/commands/work/synthetic-event.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildRouteTable } from '../../../../../roles/orchestrator/routing/definitions/route-table.ts';
import { listFailedConditions, matchesWhen } from '../../../../../roles/orchestrator/routing/definitions/when.ts';
import { routeEvent } from '../../../../../roles/orchestrator/routing/routes.ts';
import { MemorySets } from '../../../../fakes/memory-sets.ts';
import { definitionsOf, generalOf, markdown } from '../../../protocols/definitions/parsing.ts';

const alertWith = (...labels: string[]): MeshEvent => buildSyntheticEvent({ 'alert-label': labels });

function notificationOf(...alerts: Record<string, string>[]): MeshEvent {
  const event = alertWith('severity=critical');
  const started = alerts.map((labels, i) => ({ id: String(i), labels }));
  return { ...event, data: { ...event.data, alertChanges: { started, resolved: [] } } };
}

test('alert labels / one new alert must satisfy all matchers, however they are written', () => {
  for (const labels of [
    '[team="db", env=prod, severity=~"critical|error"]',
    'team=db, env=~"prod|a,b"',
    `'{team="db", env="prod"}'`,
    '{team="db", env="prod"}',
    '{ team: db, env: prod }',
    `\n    - team = "db"\n    - env =~ "prod${'|other'.repeat(50)}"`,
  ]) {
    const general = generalOf(`when:\n  events: alert\n  labels: ${labels}`);
    assert.ok(matchesWhen(general, notificationOf({ team: 'web' }, { team: 'db', env: 'prod' }), 'member'), labels);
    for (const event of [notificationOf({ team: 'db' }, { env: 'prod' }), notificationOf()])
      assert.match(listFailedConditions(general, event, 'member').join(), /^when\.labels matches no alert/, labels);
  }
});

test('alert labels / a general follows incidents if all of its matching routes do', () => {
  const follows = (frontMatter: string, route?: string, event = alertWith('team="db"')): boolean | undefined => {
    const rule = route === undefined ? '' : `{ generals: dba, ${route} }`;
    const set = new MemorySets().apply({ 'dba.md': markdown(frontMatter), 'routes.yaml': `routes: [${rule}]` });
    const { demands } = routeEvent(event, buildRouteTable({}, set).routes, 'fallback');
    const demand = demands.find(({ general }) => general === 'dba');
    return demand && demand.followsIncidents === true;
  };
  const labelled = 'when: { events: alert, labels: team=db }';
  assert.equal(follows('when: alert'), false);
  assert.equal(follows('when: [alert, issue]\nincidents: true'), true);
  assert.equal(follows(labelled), true);
  assert.equal(follows(`${labelled}\nincidents: false`), false);
  assert.equal(follows(labelled, 'match: { kind: needs_attention }'), false);
  assert.equal(follows(labelled, 'match: { kind: needs_attention }, incidents: on'), true);
  assert.equal(follows(labelled, 'match: { alertLabels: team=web }, incidents: off'), true);
  assert.equal(follows('when: question', 'match: { alertLabels: team!=web }'), true);
  assert.equal(follows('when: question', 'match: { alertLabels: team!=web }', buildSyntheticEvent({})), undefined);
});

test('alert labels / a further matcher narrows the investigations', () => {
  const names = buildRouteTable({}).routes.filter(({ generals }) => generals.includes('triage-general'));
  const setOf = (alertLabels: string[]) => {
    const routes = names.map(({ name }) => ({
      name,
      generals: 'triage',
      match: { kind: 'needs_attention', alertLabels },
    }));
    return definitionsOf({ 'routes.yaml': JSON.stringify({ routes }) });
  };
  assert.match(listNarrowedReviews(setOf(['a=b']), setOf(['a=b', 'c=d'])).join(), /no longer be investigated/);
  assert.deepEqual(listNarrowedReviews(setOf(['a=b', 'c=d']), setOf(['a=b'])), []);
});

test('alert labels / routes test takes labels, not matchers', () => {
  for (const label of ['db', 'team!=db', 'team=~db']) assert.throws(() => alertWith(label), /takes NAME=VALUE/);
});
