import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { diagnosePartner } from '../../../operator/health/concerns/partners.ts';
import { type TestOrg, testOrg } from '../../fakes/orgs.ts';
import { waitFor } from '../../support/wait-for.ts';
import { stopEverything } from '../mesh-of.ts';
import { newBorder, type TestBorder } from './border-of.ts';

const NOW = Math.floor(Date.now() / 1_000);
const [acme, globex] = [await testOrg('acme', NOW - 2 * 86_400), await testOrg('globex', NOW - 2 * 86_400)];

after(stopEverything);

/** The same org, issuing at another time. */
const at = ({ name, root, issuer }: TestOrg, seconds: number) => testOrg(name, NOW + seconds, [root, issuer]);

async function said({ border }: TestBorder, expected: RegExp): Promise<void> {
  await waitFor(String(expected), () => {
    const [state = assert.fail()] = border.partners();
    const { problem, fix, clocks } = diagnosePartner(state, { org: 'own', network: 'net' });
    assert.match(`${problem} | ${fix} | ${clocks}`, expected);
    return state.connections === 0;
  });
}

interface Case {
  readonly id: string;
  readonly networks?: readonly string[];
  readonly spoil?: (caller: TestBorder, callee: TestBorder) => Promise<unknown>;
  readonly caller: RegExp;
  readonly callee: RegExp;
}

const REFUSED = /it rejects the credential of this node.*needs own with network: net.*\| unknown/;

const CASES: readonly Case[] = [
  {
    id: 'another network',
    spoil: async (caller) => (caller.own = await caller.org.issue(caller.peer, { aud: 'other' })),
    caller: REFUSED,
    callee: /for the network other, not for mindmesh \| Set network: other for acme/,
  },
  {
    id: 'another network of the callee',
    spoil: async (_, callee) => (callee.own = await callee.org.issue(callee.peer, { aud: 'other' })),
    caller: /Set network: other for globex/,
    callee: REFUSED,
  },
  {
    id: 'a clock that is ahead',
    spoil: async (caller) => (caller.own = await (await at(acme, 300)).issue(caller.peer)),
    caller: REFUSED,
    callee: /not valid before.*time server\. \| differ/,
  },
  {
    id: 'an expired credential',
    spoil: async (caller) => (caller.own = await acme.issue(caller.peer)),
    caller: REFUSED,
    callee: /it expired at .*Ask acme to give its orchestrator a new credential/,
  },
  {
    id: 'a revoked node',
    spoil: (caller, callee) => callee.revoke(caller.org, caller.peer),
    caller: REFUSED,
    callee: /is revoked \| Ask acme to give/,
  },
  {
    id: 'another root key, whose network is not suggested',
    spoil: async (caller) => (caller.own = await (await testOrg('acme', NOW)).issue(caller.peer, { aud: 'other' })),
    caller: REFUSED,
    callee: /not signed by a known root key of acme \| Compare the keys/,
  },
  {
    id: 'border.networks',
    networks: ['10.0.0.0/8'],
    caller: /Ask globex to add the address of this node to its border\.networks/,
    callee: /but a connection from 127\.0\.0\.1 was rejected as outside border\.networks/,
  },
  {
    id: 'no credential',
    spoil: async (caller) => (caller.own = undefined),
    caller: /this node has no credential/,
    callee: /the partner has not dialled this node \|/,
  },
  {
    id: 'nothing listens',
    spoil: (_, callee) => callee.border.stop(),
    caller: /127\.0\.0\.1:\d+: connection refused.*Correct the addresses of globex/,
    callee: /the partner has not dialled this node \|/,
  },
];

for (const { id, networks, spoil, ...expected } of CASES) {
  test(`border / a partner that does not connect / ${id}`, async () => {
    const caller = await newBorder(await at(acme, 0));
    const callee = await newBorder(await at(globex, 0), networks && { networks });
    callee.know([acme]);
    await callee.border.start();
    caller.know([callee]);
    await spoil?.(caller, callee);
    await caller.border.start();
    await said(caller, expected.caller);
    await said(callee, expected.callee);
  });
}
