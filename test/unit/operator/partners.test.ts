import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../operator/health/concerns/concern.ts';
import { checkNameCollisions } from '../../../operator/health/concerns/concerns.ts';
import { checkAbsentPartners, diagnosePartner } from '../../../operator/health/concerns/partners.ts';
import type { Member } from '../../../roles/ports/mesh/roster.ts';
import type { ConnectionProblem, PartnerState } from '../../../roles/ports/orgs/border.ts';
import { memberOf } from '../../fakes/members.ts';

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
  const named = checkNameCollisions(factsOf({}, [member])).map(
    ({ problem }) => /custom general (\S+)/.exec(problem)?.[1],
  );
  assert.deepEqual(named, ['look-at-globex', 'settings']);
});

test('operator / partners / the fix for a rejected credential follows from the reason, not from its text', () => {
  const diagnose = (rejection: Pick<ConnectionProblem, 'reason' | 'network'>) => {
    const obstacles = [{ cause: 'credential', detail: 'it expired at noon', ...rejection }] as const;
    return diagnosePartner({ ...SILENT, obstacles }, { org: 'acme', network: 'mindmesh' });
  };
  assert.match(diagnose({ reason: 'wrong-network', network: 'test' }).fix, /^Set network: test for globex/);
  assert.equal(diagnose({ reason: 'not-yet-valid' }).clocks, 'differ');
  assert.equal(diagnose({ reason: 'expired' }).clocks, 'unknown');
  assert.match(diagnose({ reason: 'revoked' }).fix, /new credential/);
  assert.match(diagnose({ reason: 'missing-role' }).fix, /new credential/);
  assert.match(diagnose({}).fix, /^Compare the keys of globex/);
});
