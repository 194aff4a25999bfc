import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../../roles/operator/concerns/concern.ts';
import { checkNameCollisions } from '../../../../roles/operator/concerns/concerns.ts';
import { checkAbsentPartners } from '../../../../roles/operator/concerns/partners.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import type { PartnerState } from '../../../../roles/ports/orgs/border.ts';
import { memberOf } from '../../../fakes/members.ts';

const SILENT: PartnerState = { name: 'globex', connections: 0, absentMs: 60_000, hasAddresses: false, obstacles: [] };

function factsOf(state: Partial<PartnerState>, members: readonly Member[] = []) {
  const partners = { states: [{ ...SILENT, ...state }], own: { org: 'acme', network: 'mindmesh' } };
  return { partners, members } satisfies Partial<ConcernFacts>;
}

test('operator / partners / one that may still call, or calls another orchestrator, is no concern', () => {
  const other = (partners: string[]) => [memberOf('other', { roles: ['orchestrator'] }, { presence: { partners } })];
  const count = (...facts: Parameters<typeof factsOf>) => checkAbsentPartners(factsOf(...facts)).length;
  assert.deepEqual([count({}), count({ connections: 1 }), count({ absentMs: 30_000 })], [1, 0, 0]);
  assert.deepEqual([count({}, other(['globex'])), count({}, other(['initech']))], [0, 1]);
  const obstacles = [{ cause: 'unreachable', detail: 'no route to the host' }] as const;
  assert.equal(count({ hasAddresses: true, absentMs: 30_000, obstacles }, other(['globex'])), 1);
});

test('operator / partners / a custom general may have any name but one that is taken', () => {
  const member = memberOf('gen', { offers: ['look-at-logs', 'look-at-globex', 'settings'] });
  assert.deepEqual(checkNameCollisions(factsOf({}, [member])), []);
  for (const general of member.presence.card.generals) general.own = true;
  const named = checkNameCollisions(factsOf({}, [member])).map(({ problem }) => problem.split(' ')[3]);
  assert.deepEqual(named, ['look-at-globex', 'settings']);
});
