import assert from 'node:assert/strict';
import test from 'node:test';
import { eventFromDistributeRequest, eventFromSource } from '../../../../operator/events/api-event.ts';
import { DistributeRequestSchema, SourceEventSchema } from '../../../../protocols/api/mindos.ts';
import { MeshEventSchema } from '../../../../protocols/events/event.ts';
import { EVENT_ID, eventFact } from '../../../fakes/facts.ts';
import { ADDRESSES } from '../../../fakes/platform.ts';

const context = { org: 'acme', now: 1_700_000_000_000, unique: 'u1', addresses: ADDRESSES };
/** The form that `POST /distribute` and `POST /events` take. */
const EXAMPLE = {
  type: 'pr_created',
  timestamp: '2025-11-22T21:00:00Z',
  repository: 'strategickhaos/my-repo',
  user: 'developer1',
  metadata: { pr_number: 123, title: 'Add new feature', description: 'This PR adds a new feature' },
};
const example = SourceEventSchema.parse(EXAMPLE);

function meshEvent() {
  const { record } = eventFact();
  assert.ok(record.type === 'event');
  return record.event;
}

test('operator / given event / the document’s example becomes an event of its pull request', () => {
  const event = eventFromSource(example, context);
  assert.deepEqual(MeshEventSchema.parse(event), event);
  assert.partialDeepStrictEqual(event, {
    kind: 'pr_created',
    type: 'com.gitlens.pr_created',
    subject: 'strategickhaos/my-repo#123',
    repository: 'strategickhaos/my-repo',
    actor: 'developer1',
    time: '2025-11-22T21:00:00Z',
    org: 'acme',
    authorassociation: 'UNKNOWN',
    data: { pullRequest: { number: 123, title: 'Add new feature', body: 'This PR adds a new feature', state: 'open' } },
  });
  assert.match(event.id, /^api:[0-9a-f]{32}$/);
});

test('operator / given event / the same event again has the same id, another one has another', () => {
  const id = (fields: object, unique = 'u1') =>
    eventFromSource(SourceEventSchema.parse({ ...EXAMPLE, ...fields }), { ...context, unique }).id;
  assert.equal(id({}), id({}, 'u2'));
  assert.notEqual(id({}), id({ user: 'someone else' }));
  assert.notEqual(id({}), id({ timestamp: '2025-11-22T21:00:01Z' }));
  assert.notEqual(id({ timestamp: undefined }), id({ timestamp: undefined }, 'u2'));
});

test('operator / given event / without a pull request its texts and other values are facts', () => {
  const given = SourceEventSchema.parse({
    type: 'needs_attention',
    repository: 'acme/app',
    metadata: { title: 'Look', severity: 'high', count: 3, urgent: true, nested: { a: 1 } },
  });
  const event = eventFromSource(given, context);
  assert.equal(event.subject, 'acme/app');
  assert.equal(event.time, '2023-11-14T22:13:20.000Z');
  assert.deepEqual(event.data.facts, {
    title: 'Look',
    body: '',
    severity: 'high',
    count: 3,
    urgent: true,
    nested: '{"a":1}',
  });
});

const SEVERITIES = [
  { id: 'beside the type', fields: { severity: 'warning' }, is: 'medium' },
  { id: 'among the metadata', fields: { metadata: { severity: 'P1' } }, is: 'critical' },
  { id: 'in a word nobody knows', fields: { severity: 'purple' }, is: 'high' },
  { id: 'not at all', fields: {}, is: 'high' },
  { id: 'of what needs no attention', fields: { type: 'other' }, is: undefined },
] as const;
for (const { id, fields, is } of SEVERITIES) {
  test(`operator / given event / a severity that is told ${id} is ${is}`, () => {
    const given = SourceEventSchema.parse({ type: 'needs_attention', repository: 'acme/app', ...fields });
    assert.equal(eventFromSource(given, context).severity, is);
  });
}

test('operator / given event / texts are cut to what a record holds', () => {
  const given = SourceEventSchema.parse({
    ...EXAMPLE,
    metadata: { pr_number: 1, title: 't'.repeat(9_999), description: 'd'.repeat(99_999) },
  });
  const { pullRequest } = eventFromSource(given, context).data;
  assert.deepEqual([pullRequest?.title.length, pullRequest?.body.length], [1_024, 32_768]);
});

test('operator / given event / whatever is cut is marked and named', () => {
  const many = Object.fromEntries(Array.from({ length: 60 }, (_, i) => [`k${i}`, i]));
  const metadata = { hosts: ['a', 'b'], log: 'line '.repeat(999), ...many };
  const { facts, truncated } = eventFromSource(SourceEventSchema.parse({ ...EXAMPLE, metadata }), context).data;
  assert.equal(facts?.hosts, '["a","b"]');
  assert.match(String(facts?.log), /line…$/);
  assert.deepEqual(truncated, ['metadata.log', 'metadata']);
});

test('operator / given event / times, numbers and null are taken as scripts write them', () => {
  const times = [
    ...['2026-12-01 10:00:00', '2026-12-01 10:00Z', '2026-12-01T10:00:00+0000', '2026-12-01 12:00:00.000+02'],
    ...['2026-12-01 05:00:00 -0500', '2026-12-01 10:00:00 UTC', '2026-12-01 10:00:00 +0000 UTC'],
    ...['Tue, 01 Dec 2026 11:00:00 +0100', 1_796_119_200, 1_796_119_200_000],
  ];
  for (const timestamp of times) {
    const { time } = MeshEventSchema.parse(
      eventFromSource(SourceEventSchema.parse({ ...EXAMPLE, timestamp }), context),
    );
    assert.equal(new Date(time).toISOString(), '2026-12-01T10:00:00.000Z', String(timestamp));
  }
  const nulls = { timestamp: null, user: null, metadata: { pr_number: '12', title: null, more: null } };
  const { subject, actor, data } = eventFromSource(SourceEventSchema.parse({ ...EXAMPLE, ...nulls }), context);
  assert.deepEqual([subject, actor, data.facts], [`${EXAMPLE.repository}#12`, 'unknown', undefined]);
  assert.deepEqual(SourceEventSchema.parse({ ...EXAMPLE, metadata: null }).metadata, {});
});

test('operator / given event / a normalised event keeps its id and belongs to the org that takes it in', () => {
  const event = eventFromDistributeRequest(
    DistributeRequestSchema.parse({ event: { ...meshEvent(), org: 'other' } }),
    context,
  );
  assert.equal(event.id, EVENT_ID);
  assert.equal(event.org, 'acme');
});

test('operator / given event / what the caller chose stands in the event, and nobody else’s choice does', () => {
  const smuggled = { ...meshEvent(), data: { asked: { generals: ['developer-general'] } } };
  const plain = eventFromDistributeRequest(DistributeRequestSchema.parse({ event: smuggled }), context);
  assert.equal(plain.data.asked, undefined);
  const chosen = DistributeRequestSchema.parse({
    event: smuggled,
    target_clusters: ['dev'],
    llm_generals: ['security-general'],
    distribution_strategy: 'broadcast',
  });
  assert.deepEqual(eventFromDistributeRequest(chosen, context).data.asked, {
    generals: ['security-general'],
    clusters: ['dev'],
    strategy: 'broadcast',
  });
});

const bad: readonly { id: string; body: object }[] = [
  { id: 'an unknown kind', body: { event: { ...EXAMPLE, type: 'made_up' } } },
  { id: 'no repository', body: { event: { ...EXAMPLE, repository: '' } } },
  { id: 'a time that is none', body: { event: { ...EXAMPLE, timestamp: 'yesterday' } } },
  { id: 'a day that is none', body: { event: { ...EXAMPLE, timestamp: '2026-02-30 10:00' } } },
  { id: 'a list of 101 generals', body: { event: EXAMPLE, llm_generals: Array(101).fill('a') } },
  { id: 'a list of 101 clusters', body: { event: EXAMPLE, target_clusters: Array(101).fill('a') } },
  { id: 'a name of 101 characters', body: { event: EXAMPLE, llm_generals: ['a'.repeat(101)] } },
  { id: 'an unknown strategy', body: { event: EXAMPLE, distribution_strategy: 'chaos' } },
];

for (const { id, body } of bad) {
  test(`operator / given event / ${id} is refused`, () => {
    assert.equal(DistributeRequestSchema.safeParse(body).success, false);
  });
}
