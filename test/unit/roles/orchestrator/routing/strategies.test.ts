import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Candidate } from '../../../../../protocols/records/record.ts';
import { STRATEGIES, type Strategy } from '../../../../../protocols/work/dispatch.ts';
import type { Offering } from '../../../../../roles/orchestrator/routing/offering.ts';
import type { SelectionContext } from '../../../../../roles/orchestrator/routing/rank.ts';
import { SELECTORS } from '../../../../../roles/orchestrator/routing/strategies.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { CONTEXT, offeringOf } from '../samples.ts';

function select(strategy: Strategy, offerings: readonly Offering[], context: Partial<SelectionContext> = {}) {
  return SELECTORS[strategy](offerings, { ...CONTEXT, ...context }).parts;
}

const nameOf = (offerings: readonly Offering[], { peer }: Candidate) =>
  offerings.find((each) => each.peer === peer)?.node ?? '';

/** Names of the nodes in the order in which they get offers. */
function order(strategy: Strategy, offerings: readonly Offering[], context?: Partial<SelectionContext>): string[] {
  return select(strategy, offerings, context)
    .flatMap(({ candidates }) => candidates)
    .filter(({ rank }) => rank !== undefined)
    .map((candidate) => nameOf(offerings, candidate));
}

const HINDERED: readonly { id: string; fields: Partial<Offering>; reason: RegExp }[] = [
  { id: 'away', fields: { state: 'away' }, reason: /^unreachable/ },
  { id: 'draining', fields: { state: 'draining' }, reason: /^draining/ },
  { id: 'starting', fields: { state: 'starting' }, reason: /^starting/ },
  { id: 'inactive', fields: { status: 'inactive' }, reason: /^inactive: / },
  { id: 'foreign', fields: { org: 'other' }, reason: /^in another org: other/ },
  { id: 'full', fields: { load: 10 }, reason: /^full: 10\/10/ },
];
for (const strategy of STRATEGIES) {
  for (const { id, fields, reason } of HINDERED) {
    test(`orchestrator / ${strategy} / a node that is ${id} is listed with the reason but without a rank`, () => {
      const offerings = [offeringOf('good'), offeringOf('bad', fields)];
      const candidates = select(strategy, offerings).flatMap((part) => part.candidates);
      const bad = candidates.find(({ peer }) => peer === peerNamed('bad'));
      assert.equal(bad?.rank, undefined);
      assert.match(bad?.reason ?? '', reason);
      assert.deepEqual(order(strategy, offerings), ['good']);
    });
  }

  test(`orchestrator / ${strategy} / if all nodes are full they are ranked and asked once they have room`, () => {
    const [part] = select(strategy, [offeringOf('a', { load: 10 }), offeringOf('b', { load: 12 })]);
    assert.deepEqual(
      part?.candidates.map(({ rank }) => rank),
      [0, 1],
    );
    for (const { reason } of part?.candidates ?? []) assert.match(reason, /full: 1[02]\/10, queued/);
  });

  test(`orchestrator / ${strategy} / an idle node that backs off is not called full`, () => {
    const [part] = select(strategy, [offeringOf('a', { isCircuitOpen: true })]);
    assert.match(part?.candidates[0]?.reason ?? '', /^(?!.*full).*backing off.*queued/);
  });

  test(`orchestrator / ${strategy} / a node that a person set to busy is asked last`, () => {
    const offerings = [offeringOf('b', { status: 'busy' }), offeringOf('a', { load: 9 }), offeringOf('c', { load: 9 })];
    assert.equal(order(strategy, offerings).at(-1), 'b');
  });

  test(`orchestrator / ${strategy} / with near first, other regions get work only while the own nodes are full`, () => {
    const [near, far] = [offeringOf('near', { load: 9 }), offeringOf('far', { region: 'asia' })];
    const context = { nearFirst: true };
    for (const cursor of [0, 1])
      assert.deepEqual(order(strategy, [far, near], { ...context, cursor }), ['near', 'far']);
    const [part] = select(strategy, [far, near], context);
    assert.match(part?.candidates[1]?.reason ?? '', /in region asia: .*after/);
    assert.equal(order(strategy, [far, { ...near, load: 10 }], context)[0], 'far');
  });

  test(`orchestrator / ${strategy} / without nodes there is one empty part`, () => {
    assert.deepEqual(select(strategy, []), [{ candidates: [] }]);
  });

  test(`orchestrator / ${strategy} / the order of the given nodes does not matter`, () => {
    const offerings = ['a', 'b', 'c', 'd'].map((name) => offeringOf(name));
    assert.deepEqual(order(strategy, offerings), order(strategy, [...offerings].reverse()));
  });
}

test('orchestrator / round_robin / every node is first once before any is first again', () => {
  const offerings = ['a', 'b', 'c'].map((name) => offeringOf(name));
  const firsts = [0, 1, 2, 3, 4, 5].map((cursor) => order('round_robin', offerings, { cursor })[0]);
  assert.deepEqual(firsts, ['a', 'b', 'c', 'a', 'b', 'c']);
  assert.deepEqual(order('round_robin', offerings, { cursor: 1 }), ['b', 'c', 'a']);
});

const BY_LOAD: readonly { id: string; best: Partial<Offering>; other: Partial<Offering> }[] = [
  { id: 'the less loaded node', best: { load: 1 }, other: { load: 2 } },
  { id: 'the node with the smaller load share', best: { load: 4, capacity: 20 }, other: { load: 3 } },
  { id: 'among equals the faster node', best: { latencyMs: 100 }, other: { latencyMs: 900 } },
  { id: 'among equals the nearer node', best: {}, other: { region: 'eu-west' } },
  { id: 'the node that fails less', best: { load: 5 }, other: { load: 0, failureRate: 0.9 } },
  {
    id: 'the less loaded node, though slower and further away,',
    best: { load: 1, latencyMs: 9_000, region: 'eu' },
    other: { load: 2, latencyMs: 1 },
  },
];
for (const { id, best, other } of BY_LOAD) {
  test(`orchestrator / load_balanced / ${id} comes first`, () => {
    assert.deepEqual(order('load_balanced', [offeringOf('other', other), offeringOf('best', best)]), ['best', 'other']);
    assert.deepEqual(order('load_balanced', [offeringOf('a-other', other), offeringOf('b-best', best)]), [
      'b-best',
      'a-other',
    ]);
  });
}

test('orchestrator / load_balanced / the subject breaks ties: the same order for a retry, different orders between subjects', () => {
  const offerings = ['a', 'b', 'c', 'd'].map((name) => offeringOf(name));
  const firsts = Array.from(
    { length: 40 },
    (_, i) => order('load_balanced', offerings, { subject: `acme/app#${i}` })[0],
  );
  assert.equal(new Set(firsts).size, 4);
  assert.deepEqual(
    firsts,
    Array.from({ length: 40 }, (_, i) => order('load_balanced', offerings, { subject: `acme/app#${i}` })[0]),
  );
});

test('orchestrator / load_balanced / the reason names what the score is based on', () => {
  const offering = offeringOf('a', { load: 2, latencyMs: 130.4, failureRate: 0.25 });
  assert.equal(
    select('load_balanced', [offering])[0]?.candidates[0]?.reason,
    'load 2/10, 130 ms per task, 25 % failed, region us-east',
  );
});

test('orchestrator / capability / the best fit comes first, even if more loaded', () => {
  const offerings = [
    offeringOf('none', { specialisations: ['docs'] }),
    offeringOf('both', { specialisations: ['security', 'code_review'], load: 8 }),
    offeringOf('one', { specialisations: ['security'] }),
  ];
  assert.deepEqual(order('capability', offerings, { wanted: ['Security', 'code-review'] }), ['both', 'one', 'none']);
});

test('orchestrator / capability / among equal fits the less loaded node comes first', () => {
  const offerings = [
    offeringOf('a', { specialisations: ['qa'], load: 3 }),
    offeringOf('b', { specialisations: ['qa'] }),
  ];
  assert.deepEqual(order('capability', offerings, { wanted: ['qa'] }), ['b', 'a']);
  assert.deepEqual(order('capability', offerings, { wanted: [] }), ['b', 'a']);
});

test('orchestrator / broadcast / every cluster is one part, with its least loaded node first', () => {
  const offerings = [
    offeringOf('a', { load: 3 }),
    offeringOf('b', { load: 1 }),
    offeringOf('c', { cluster: 'dev', region: 'eu-west' }),
  ];
  const parts = select('broadcast', offerings).map(({ cluster, candidates }) => [
    cluster,
    ...candidates.map((candidate) => nameOf(offerings, candidate)),
  ]);
  assert.deepEqual(parts, [
    ['dev', 'c'],
    ['prod-us', 'b', 'a'],
  ]);
});

test('orchestrator / broadcast / an absent cluster is a part of its own, without ranked nodes', () => {
  const parts = select('broadcast', [offeringOf('a'), offeringOf('c', { cluster: 'dev', state: 'away' })]);
  const ranks = parts.map(({ cluster, candidates }) => [cluster, ...candidates.map(({ rank }) => rank)]);
  assert.deepEqual(ranks, [
    ['dev', undefined],
    ['prod-us', 0],
  ]);
});

test('orchestrator / broadcast / a cluster where a person deactivated the general is no part, but its nodes are listed', () => {
  const offerings = [offeringOf('a'), offeringOf('c', { cluster: 'dev', status: 'inactive' })];
  const parts = select('broadcast', offerings);
  assert.deepEqual(
    parts.map(({ cluster, candidates }) => [cluster, ...candidates.map((candidate) => nameOf(offerings, candidate))]),
    [['prod-us', 'a', 'c']],
  );
});

test('orchestrator / broadcast / if the general is deactivated everywhere, there is one part without a cluster', () => {
  const [part, ...rest] = select('broadcast', [offeringOf('a', { status: 'inactive' })]);
  assert.deepEqual(rest, []);
  assert.equal(part?.cluster, undefined);
  assert.match(part?.candidates[0]?.reason ?? '', /^inactive/);
});

test('orchestrator / round_robin / a record lists as many nodes as fit and says how many more there are', () => {
  const offerings = Array.from({ length: 60 }, (_, i) => offeringOf(`node${i}`));
  const candidates = select('round_robin', offerings)[0]?.candidates ?? [];
  assert.equal(candidates.length, 48);
  assert.match(candidates.at(-1)?.reason ?? '', /; 12 more nodes are not listed$/);
});
