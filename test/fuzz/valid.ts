import type { BorderFrame } from '../../protocols/wire/border-frames.ts';
import { cardOf, epochNumber, peerNamed, presenceOf } from '../fakes/cards.ts';
import { pullRequestEvent, pushEvent } from '../fakes/events.ts';
import {
  acceptedRecord,
  cardRecord,
  distributionRecord,
  doneRecord,
  eventRecord,
  failedRecord,
  sessionRecord,
  settledRecord,
} from '../fakes/records.ts';
import { offerOf as memberOffer } from '../mesh/offers.ts';

const TASK = '0123456789abcdef'.repeat(2);

function offerOf({ kind, type, subject, time, data }: ReturnType<typeof pushEvent>): BorderFrame {
  const event = { kind, type, subject, time, data };
  const offer = { task: TASK, general: 'security-general', priority: 'normal' as const, deadline: 1_800_000_000_000 };
  return { type: 'request', id: 1, request: { type: 'offer', ...offer, event } };
}

/** Frames that a border accepts from another org. */
export const FRAMES: readonly BorderFrame[] = [
  { type: 'request', id: 0, request: { type: 'generals' } },
  { type: 'request', id: 2, request: { type: 'result', task: TASK } },
  offerOf(pullRequestEvent()),
  offerOf(pushEvent()),
  { type: 'revoked', signed: { list: 'a.b.c', issuer: 'd.e.f' } },
  { type: 'reply', id: 0, reply: { type: 'accepted' } },
  { type: 'reply', id: 0, reply: { type: 'refused', reason: 'the quota of today is used up', final: false } },
  {
    type: 'reply',
    id: 0,
    reply: { type: 'generals', generals: [{ name: 'security-general', cluster: 'eu', capacity: 10, load: 0 }] },
  },
];

const PEER = peerNamed('a');
const LOG = { origin: PEER, epoch: epochNumber(1) };
const END = [PEER, LOG.epoch, 1] as const;
const WORK = { eventId: 'github:1', slot: 'security-general@eu' };

/** Frames between members of one org that have no binary parts. */
export const LOG_FRAMES = [
  { type: 'have', logs: [[...END, '00']], parts: ['00'], only: [1], except: [PEER], window: 2, batches: 4 },
  { type: 'more', stored: [END], enough: [PEER] },
  { type: 'list', parts: [1, 2] },
];
export const ASKS = [
  { ...memberOffer(1), id: 1 },
  { type: 'running', ...WORK, attempt: 2 },
  { type: 'result', ...WORK, ok: false },
];
export const ANSWERS = [
  { type: 'accept', id: 1 },
  { type: 'busy', id: 1, retryAfterMs: 1_000 },
  { type: 'refuse', id: 1, reason: 'not here', final: true },
];
export const HEADS = [{ v: 1, logs: [END] }];
export const PRESENCES = [presenceOf(cardOf('a', { offers: ['security-general'] }))];

export const RECORDS = [
  eventRecord(1),
  cardRecord('a'),
  distributionRecord(1, [peerNamed('a'), peerNamed('b')]),
  acceptedRecord(1),
  doneRecord(1),
  failedRecord(1),
  sessionRecord(1),
  settledRecord(1),
];

/** `orgs.yaml`, which may be written as JSON. */
export const POLICY = {
  orgs: {
    globex: {
      keys: ['A'.repeat(43)],
      addresses: ['mesh.globex.example:7947'],
      share: [{ name: 'reviews', kinds: ['pr_created'], repositories: ['acme/app'], fields: ['details'] }],
      accept: [{ generals: ['security-general'], approval: 'none' }],
      quota: { offers: 100, usd: 5 },
    },
  },
  tests: [{ accept: { org: 'globex', kind: 'pr_created', general: 'security-general' }, expect: 'allow' }],
};

export const FRONT_MATTER = {
  title: 'Billing rules',
  when: { events: ['pull_request'], paths: ['billing/'], labels: ['money'], repositories: ['acme/*'] },
  where: ['eu-1'],
  tools: ['read_diff', 'grep'],
  budget: { turns: 10, tokens: 150_000 },
  output: 'review',
};
