import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePeerId } from '../../../../protocols/ids.ts';
import {
  computeKeyId,
  type IssuerClaims,
  type NodeClaims,
  type RevocationClaims,
} from '../../../../protocols/orgs/credential.ts';
import {
  type CredentialExpectations,
  findCredentialProblem,
  mergeRevocations,
  type RevocationList,
} from '../../../../roles/policy/credential.ts';

const HOUR = 3_600;
const NOW = 1_800_000_000;
const PEER = parsePeerId(`12D3KooW${'a'.repeat(44)}`);
const OTHER = parsePeerId(`12D3KooW${'b'.repeat(44)}`);
const KEY = 'A'.repeat(43);

const ISSUER: IssuerClaims = { iss: 'acme', sub: computeKeyId(KEY), key: KEY, iat: NOW - HOUR, exp: NOW + 100 * HOUR };
const NODE: NodeClaims = {
  iss: 'acme',
  sub: PEER,
  jti: 'c1',
  aud: 'mindmesh',
  roles: ['orchestrator'],
  cluster: 'eu',
  generals: ['*'],
  iat: NOW - HOUR,
  exp: NOW + 23 * HOUR,
};

function listOf(revoked: Partial<RevocationClaims>, signer = 'root'): RevocationList {
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [], credentials: [], issuers: [], ...revoked };
  return { signer, isRoot: signer === 'root', claims };
}

const EXPECTED: CredentialExpectations = {
  peer: PEER,
  network: 'mindmesh',
  now: NOW,
  revoked: mergeRevocations([]),
  role: 'orchestrator',
};

const CASES: readonly {
  readonly id: string;
  readonly node?: Partial<NodeClaims>;
  readonly issuer?: Partial<IssuerClaims>;
  readonly expected?: Partial<CredentialExpectations>;
  /** Undefined: accepted. */
  readonly problem?: RegExp;
}[] = [
  { id: 'a valid one' },
  { id: 'without a required role', expected: { role: undefined }, node: { roles: [] } },
  { id: 'expired a moment ago, within the tolerance', node: { exp: NOW - 60 } },
  { id: 'expired', node: { exp: NOW - 61 }, problem: /^it expired at 2027/ },
  { id: 'issued a moment from now, within the tolerance', node: { iat: NOW + 60 } },
  { id: 'issued in the future', node: { iat: NOW + 61 }, problem: /not valid before .* clocks/ },
  { id: 'not yet valid', node: { nbf: NOW + 61 }, problem: /not valid before/ },
  { id: 'nbf in the past does not excuse iat', node: { nbf: 0, iat: NOW + 61 }, problem: /not valid before/ },
  { id: 'stolen', node: { sub: OTHER }, problem: /issued to another node/ },
  { id: 'of another network', node: { aud: 'test' }, problem: /network test.* mindmesh/ },
  { id: 'of another org than its issuer', node: { iss: 'globex' }, problem: /org globex.*issuer/ },
  { id: 'with the wrong role', node: { roles: ['general'] }, problem: /role orchestrator/ },
  { id: 'valid for too long', node: { iat: NOW, exp: NOW + 24 * HOUR + 1 }, problem: /longer than 24 h/ },
  { id: 'with a date that does not exist', node: { nbf: 2 ** 52 }, problem: /not valid before second/ },
  { id: 'by an expired issuer', issuer: { exp: NOW - 61 }, problem: /issuer.*expired/ },
  { id: 'by a future issuer', issuer: { iat: NOW + 61 }, problem: /issuer.*not valid before/ },
  { id: 'by an issuer for too long', issuer: { exp: NOW + 90 * 24 * HOUR }, problem: /longer than 2160 h/ },
  { id: 'by an issuer with another key', issuer: { key: 'B'.repeat(43) }, problem: /names another key/ },
  {
    id: 'of a revoked peer',
    expected: { revoked: mergeRevocations([listOf({ peers: [PEER] })]) },
    problem: /node .* revoked/,
  },
  {
    id: 'revoked',
    expected: { revoked: mergeRevocations([listOf({ credentials: ['c1'] }, 'issuer')]) },
    problem: /credential c1 is revoked/,
  },
  {
    id: 'by a revoked issuer',
    expected: { revoked: mergeRevocations([listOf({ issuers: [ISSUER.sub] })]) },
    problem: /issuer .* is revoked/,
  },
];

for (const { id, node, issuer, expected, problem } of CASES) {
  test(`policy / credential / ${id}: ${problem === undefined ? 'accepted' : 'refused'}`, () => {
    const shown = { issuer: { ...ISSUER, ...issuer }, node: { ...NODE, ...node } };
    const found = findCredentialProblem(shown, { ...EXPECTED, ...expected });
    if (problem === undefined) assert.equal(found, undefined);
    else assert.match(found?.message ?? '', problem);
  });
}

test('policy / credential / a rejection with a specific fix has a reason', () => {
  const check = (node: Partial<NodeClaims>, expected: Partial<CredentialExpectations> = {}) =>
    findCredentialProblem({ issuer: ISSUER, node: { ...NODE, ...node } }, { ...EXPECTED, ...expected });
  assert.partialDeepStrictEqual(check({ aud: 'test' }), { reason: 'wrong-network', network: 'test' });
  assert.equal(check({ roles: [] })?.reason, 'missing-role');
  assert.equal(check({ nbf: NOW + 61 })?.reason, 'not-yet-valid');
  assert.equal(check({ exp: NOW - 61 })?.reason, 'expired');
  assert.equal(check({}, { revoked: mergeRevocations([listOf({ peers: [PEER] })]) })?.reason, 'revoked');
});

test('policy / credential / an issuer revokes no issuers, and the lists of a revoked one do not count', () => {
  const good = listOf({ peers: [PEER], issuers: ['bad'] }, 'good');
  const bad = listOf({ peers: [OTHER], issuers: ['good'] }, 'bad');
  assert.deepEqual([...mergeRevocations([good, bad]).issuers], []);
  const revoked = mergeRevocations([good, bad, listOf({ issuers: ['bad'] })]);
  assert.deepEqual([[...revoked.peers], [...revoked.issuers]], [[PEER], ['bad']]);
});
