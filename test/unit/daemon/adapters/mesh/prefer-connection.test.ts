import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ConnectionCandidate,
  findSurplusConnections,
  pickPreferredConnection,
  SIMULTANEOUS_MS,
} from '../../../../../daemon/adapters/mesh/prefer-connection.ts';

interface Named extends ConnectionCandidate {
  readonly id: string;
}

const inbound = (id: string, openedAt: number): Named => ({ id, openedAt, direction: 'inbound' });
const outbound = (id: string, openedAt: number): Named => ({ id, openedAt, direction: 'outbound' });
const LATER = 1_000 + SIMULTANEOUS_MS + 1;

const CASES: readonly {
  readonly id: string;
  readonly candidates: readonly Named[];
  readonly smaller: boolean;
  readonly kept: string | undefined;
  readonly surplus: readonly string[];
}[] = [
  { id: 'none', candidates: [], smaller: true, kept: undefined, surplus: [] },
  { id: 'one', candidates: [inbound('a', 1_000)], smaller: true, kept: 'a', surplus: [] },
  {
    id: 'both dialled at once, this id is smaller: ours is kept',
    candidates: [inbound('a', 1_000), outbound('b', 1_010)],
    smaller: true,
    kept: 'b',
    surplus: ['a'],
  },
  {
    id: 'both dialled at once, ours opened first: ours is kept',
    candidates: [outbound('a', 1_000), inbound('b', 1_010)],
    smaller: true,
    kept: 'a',
    surplus: ['b'],
  },
  {
    id: 'both dialled at once, this id is larger: the other side closes',
    candidates: [inbound('a', 1_000), outbound('b', 1_010)],
    smaller: false,
    kept: 'a',
    surplus: [],
  },
  {
    id: 'both by the same side: the newest is kept',
    candidates: [outbound('a', 1_000), outbound('b', 1_010)],
    smaller: true,
    kept: 'b',
    surplus: ['a'],
  },
  {
    id: 'both by this side, whose id is larger: the older one is closed',
    candidates: [outbound('a', 1_000), outbound('b', 1_010)],
    smaller: false,
    kept: 'b',
    surplus: ['a'],
  },
  {
    id: 'a stale one, this id is smaller: the stale one is closed',
    candidates: [outbound('a', 1_000), inbound('b', LATER)],
    smaller: true,
    kept: 'b',
    surplus: ['a'],
  },
  {
    id: 'a stale one, this id is larger: the stale one is closed too',
    candidates: [inbound('a', 1_000), outbound('b', LATER)],
    smaller: false,
    kept: 'b',
    surplus: ['a'],
  },
];

for (const { id, candidates, smaller, kept, surplus } of CASES) {
  test(`mesh / prefer connection / ${id}`, () => {
    assert.equal(pickPreferredConnection(candidates, smaller)?.id, kept);
    assert.deepEqual(
      findSurplusConnections(candidates, smaller).map((one) => one.id),
      surplus,
    );
  });
}

test('mesh / prefer connection / both sides keep the same one, in whatever order they saw them open', () => {
  for (const [first, second] of [
    [0, 30],
    [30, 0],
  ] as const) {
    const mine = pickPreferredConnection([outbound('by smaller', first), inbound('by larger', second)], true);
    const theirs = pickPreferredConnection([inbound('by smaller', second), outbound('by larger', first)], false);
    assert.equal(mine?.id, theirs?.id);
  }
});
