import assert from 'node:assert/strict';
import test from 'node:test';
import { chooseController } from '../../../../../agents/runs/controller/roster-leadership.ts';
import { memberOf } from '../../../../fakes/members.ts';

const boss = (name: string, card = {}, fields = {}) => memberOf(name, { roles: ['orchestrator'], ...card }, fields);

test('runs / leadership / belongs to one live orchestrator of the cluster and org, the same for every node', () => {
  const able = ['a', 'b', 'c'].map((name) => boss(name));
  const unable = [
    boss('x', { cluster: 'prod-eu' }),
    boss('y', { org: 'globex' }),
    memberOf('z', { roles: ['aggregator'] }),
    boss('w', {}, { live: false }),
    boss('v', {}, { presence: { draining: true } }),
  ];
  const chosen = chooseController('prod-us', 'acme', [...able, ...unable]);
  assert.ok(able.some(({ peer }) => peer === chosen));
  assert.equal(chooseController('prod-us', 'acme', [...unable, ...able.toReversed()]), chosen);
  assert.equal(chooseController('prod-us', 'acme', unable), undefined);
});
