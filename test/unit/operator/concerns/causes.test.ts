import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { findConcerns } from '../../../../operator/health/concerns/concerns.ts';
import { mergeOrgHealth } from '../../../../operator/health/org-health.ts';
import { CONCERN_IDS } from '../../../../protocols/api/concern-ids.ts';
import { cardOf, epochNumber } from '../../../fakes/cards.ts';
import { memberOf } from '../../../fakes/members.ts';

const member = memberOf('home', { roles: ['aggregator', 'orchestrator', 'general'] });
const self = member.presence.card;
const HEALTHY = {
  ...{ self, members: [member], uptimeMs: 600_000, listed: [], joined: [], routed: [], quarantined: [] },
  ...{ model: { configured: true }, webhookSecrets: 1, unreadable: 0, room: { stage: 'calm' } },
  revocations: { isRequired: true },
} as unknown as ConcernFacts;
const CUT_OFF: Partial<ConcernFacts> = {
  known: [
    {
      card: cardOf('worker'),
      epoch: epochNumber(1),
      firstEpoch: epochNumber(1),
      state: 'silent',
      aliveAt: 0,
      isForgotten: false,
    },
  ],
  refusal: { message: 'rejected', fix: '' },
};
const EXPIRED = { org: 'acme', leftMs: -1 };
const FAILING = {
  polls: [{ repository: 'acme/shop', problem: '401', fix: '' }],
  model: { configured: true, problem: { message: '404', fix: 'Check the key.' } },
};

const CASES: Record<string, [Partial<ConcernFacts>, string[]]> = {
  'an expired issuing key': [{ ...CUT_OFF, credential: { ...EXPIRED, issuerLeftMs: -1 } }, ['issuing-key/org']],
  'a refused renewal': [{ ...CUT_OFF, credential: { ...EXPIRED, fix: 'Invite it.' } }, ['credential/org/expiry']],
  'an absent issuer': [
    { ...CUT_OFF, credential: EXPIRED },
    ['credential/org/expiry', 'absent-nodes/mesh/prod-us/worker'],
  ],
  'a rejected token': [
    { ...FAILING, refusedKeys: [{ about: 'github', service: 'GitHub', origin: 'file', refusal: '401' }] },
    [`${CONCERN_IDS.refusedKey}/github/GitHub`, CONCERN_IDS.failedModelCall],
  ],
};
for (const [name, [facts, expected]] of Object.entries(CASES)) {
  test(`concerns / ${name} comes first, as an error, and replaces only its consequences`, () => {
    const { concerns } = mergeOrgHealth(self, findConcerns({ ...HEALTHY, ...facts }), []);
    assert.deepEqual([concerns.map(({ id }) => id), concerns[0]?.level], [expected, 'error']);
  });
}

test('concerns / the rejected token of one node hides no failed poll of another', () => {
  const health = { boot: '', concerns: findConcerns({ ...HEALTHY, ...CASES['a rejected token']?.[0] }) };
  const { concerns } = mergeOrgHealth(self, findConcerns({ ...HEALTHY, ...FAILING }), [
    memberOf('edge', {}, { presence: { health } }),
  ]);
  assert.deepEqual(concerns.map(({ about, nodes }) => [about, nodes]).slice(0, 2), [
    ['github', ['edge']],
    ['ingest', undefined],
  ]);
});
