import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import type { OfferReply } from '../../../../../protocols/work/dispatch.ts';
import { type AdmissionState, admit } from '../../../../../roles/general/tasks/admission.ts';
import { issueEvent } from '../../../../fakes/events.ts';

const NOW = 1_000_000;
const OPEN: AdmissionState = {
  cluster: 'prod-us',
  generals: [{ name: 'security-general', specialisations: ['security'], concurrency: 2, capacity: 10 }],
  held: 0,
  phase: 'open',
  now: NOW,
};
const OFFER = {
  general: 'security-general',
  slot: buildSlotId('security-general'),
  deadline: NOW + 1_000,
  event: issueEvent(),
};
const WITH_SERVICE = { generals: OPEN.generals.map((each) => ({ ...each, endpoint: 'scanner' })) };
const refuse = (reason: string): OfferReply => ({ type: 'refuse', reason, final: true });
const busy = (retryAfterMs: number): OfferReply => ({ type: 'busy', retryAfterMs });

interface Case {
  readonly id: string;
  readonly offer?: Partial<typeof OFFER>;
  readonly state?: Partial<AdmissionState>;
  readonly reply: OfferReply;
}

const CASES: readonly Case[] = [
  { id: 'an idle general accepts', reply: { type: 'accept' } },
  { id: 'a service takes work of its own org', state: WITH_SERVICE, reply: { type: 'accept' } },
  {
    id: 'a service is never lent',
    offer: { event: { ...OFFER.event, id: buildEventId('org-globex', '1') } },
    state: WITH_SERVICE,
    reply: refuse('security-general uses a service, which is never lent'),
  },
  { id: 'the last place is taken', state: { held: 9 }, reply: { type: 'accept' } },
  {
    id: 'a slot of this cluster is accepted',
    offer: { slot: buildSlotId('security-general', 'prod-us') },
    reply: { type: 'accept' },
  },
  { id: 'a full one is busy', state: { held: 10 }, reply: busy(2_500) },
  { id: 'a full one says when a place is likely', state: { held: 12, latencyMs: 8_000 }, reply: busy(4_000) },
  { id: 'a full and quick one is not asked at once', state: { held: 10, latencyMs: 3 }, reply: busy(500) },
  { id: 'a full and slow one is asked within a minute', state: { held: 10, latencyMs: 600_000 }, reply: busy(60_000) },
  {
    id: 'an unknown general is refused for good',
    offer: { general: 'metrics-general', slot: buildSlotId('metrics-general') },
    reply: refuse('this node does not run metrics-general (it runs: security-general)'),
  },
  {
    id: 'a general of another org may be offered again later',
    offer: { general: 'triage-general-at-globex', slot: buildSlotId('triage-general-at-globex') },
    reply: {
      type: 'refuse',
      reason: 'this node does not run triage-general-at-globex (it runs: security-general)',
      final: false,
    },
  },
  {
    id: 'a node that offers nothing says so',
    state: { generals: [] },
    reply: refuse('this node does not run security-general (it runs: none)'),
  },
  {
    id: 'a slot of another general is refused for good',
    offer: { slot: buildSlotId('metrics-general') },
    reply: refuse('the task metrics-general does not belong to security-general'),
  },
  {
    id: 'a slot of another cluster is refused for good',
    offer: { slot: buildSlotId('security-general', 'dev') },
    reply: refuse('the task security-general@dev does not belong to cluster prod-us'),
  },
  {
    id: 'a deadline that has passed is refused for now, because the clock may be wrong',
    offer: { deadline: NOW },
    reply: { type: 'refuse', reason: 'the task arrived after its deadline for acceptance', final: false },
  },
  { id: 'a node that starts is busy', state: { phase: 'starting' }, reply: busy(1_000) },
  { id: 'a node with too little room is busy', state: { phase: 'crowded' }, reply: busy(30_000) },
  { id: 'a node that leaves is busy', state: { phase: 'draining' }, reply: busy(10_000) },
  {
    id: 'a node that leaves still refuses what it could never accept',
    state: { phase: 'draining' },
    offer: { slot: buildSlotId('metrics-general') },
    reply: refuse('the task metrics-general does not belong to security-general'),
  },
];

for (const { id, offer, state, reply } of CASES) {
  test(`general / admission / ${id}`, () => {
    assert.deepEqual(admit({ ...OFFER, ...offer }, { ...OPEN, ...state }), reply);
  });
}
