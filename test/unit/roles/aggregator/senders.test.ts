import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Source } from '../../../../protocols/names.ts';
import { readDelivery } from '../../../../roles/aggregator/delivery.ts';
import { notification } from '../../../support/alerts.ts';
import { OPTIONS, RECEIVED_AT, SECRET } from '../../../support/deliveries.ts';
import { signatureOf } from '../../../support/github.ts';

const ALERTS = JSON.stringify(notification([{}]));
const GITLENS = JSON.stringify({
  event_type: 'pr_created',
  repository: { full_name: 'acme/app' },
  sender: { login: 'ada' },
  pull_request: {
    number: 7,
    title: 'A mean',
    body: 'Of numbers.',
    head: { ref: 'mean', sha: 'abc' },
    author_association: 'OWNER',
  },
});
const hexOf = (body: string, secret = SECRET) => signatureOf(secret, Buffer.from(body)).slice('sha256='.length);

interface Case {
  readonly source: Source;
  readonly id: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly is: string;
}

const CASES: readonly Case[] = [
  { source: 'alertmanager', id: 'its secret', headers: { authorization: `Bearer ${SECRET}` }, is: 'event' },
  { source: 'alertmanager', id: 'another', headers: { authorization: 'Bearer no' }, is: 'signature-wrong' },
  { source: 'alertmanager', id: 'an empty one', headers: { authorization: 'Bearer ' }, is: 'signature-wrong' },
  { source: 'alertmanager', id: 'a password', headers: { authorization: `Basic ${SECRET}` }, is: 'signature-wrong' },
  { source: 'alertmanager', id: 'nothing', headers: {}, is: 'signature-missing' },
  {
    source: 'alertmanager',
    id: 'only a signature, which it never sends',
    is: 'signature-missing',
    headers: { 'x-hub-signature-256': signatureOf(SECRET, Buffer.from(ALERTS)) },
  },
  {
    source: 'alertmanager',
    id: 'its secret and no alerts',
    body: '{"alerts":[]}',
    is: 'payload-invalid',
    headers: { authorization: `Bearer ${SECRET}` },
  },
  { source: 'grafana', id: 'a signature', headers: { 'x-grafana-alerting-signature': hexOf(ALERTS) }, is: 'event' },
  { source: 'grafana', id: 'its secret', headers: { authorization: `bearer ${SECRET}` }, is: 'event' },
  {
    source: 'grafana',
    id: 'its secret and a signature of another body',
    is: 'signature-wrong',
    headers: { authorization: `Bearer ${SECRET}`, 'x-grafana-alerting-signature': hexOf('{}') },
  },
  { source: 'gitlens', id: 'a signature', headers: { 'x-sig': hexOf(GITLENS) }, body: GITLENS, is: 'event' },
  {
    source: 'gitlens',
    id: 'a kind that is none',
    body: '{"event_type":"party"}',
    is: 'payload-invalid',
    headers: { authorization: `Bearer ${SECRET}` },
  },
  {
    source: 'github',
    id: 'the secret itself, which it never sends',
    is: 'signature-missing',
    headers: { authorization: `Bearer ${SECRET}`, 'x-github-event': 'push', 'x-github-delivery': 'd' },
  },
];

for (const { source, id, headers, body = ALERTS, is } of CASES) {
  test(`aggregator / senders / ${source} with ${id} gives ${is}`, () => {
    const delivery = readDelivery({ source, headers, body: Buffer.from(body), receivedAt: RECEIVED_AT }, OPTIONS);
    assert.equal(delivery.status === 'refused' ? delivery.code : delivery.status, is);
  });
}

test('aggregator / senders / without a configured secret nobody is trusted, not even with an empty secret', () => {
  for (const secrets of [[], ['']]) {
    const request = { headers: { authorization: 'Bearer ' }, body: Buffer.from(ALERTS), receivedAt: RECEIVED_AT };
    const delivery = readDelivery({ source: 'alertmanager', ...request }, { ...OPTIONS, secrets });
    assert.equal(delivery.status === 'refused' && delivery.code, 'signature-wrong');
  }
});

test('aggregator / senders / a GitLens payload becomes an event like GitHub’s, by a stranger', () => {
  const request = { headers: { 'x-sig': hexOf(GITLENS) }, body: Buffer.from(GITLENS), receivedAt: RECEIVED_AT };
  const delivery = readDelivery({ source: 'gitlens', ...request }, OPTIONS);
  assert.ok(delivery.status === 'event');
  const { kind, type, subject, actor, data } = delivery.event;
  assert.deepEqual([kind, type, subject, actor], ['pr_created', 'com.gitlens.pr_created', 'acme/app#7', 'ada']);
  assert.equal(delivery.event.authorassociation, 'UNKNOWN', 'a script cannot vouch for an owner');
  assert.deepEqual([data.pullRequest?.title, data.pullRequest?.head.ref], ['A mean', 'mean']);
});
