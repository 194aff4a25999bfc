// Real nodes that were away for longer than the retention ask an issuer to renew their credentials.
import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { enrol } from '../../daemon/adapters/credentials/enrol.ts';
import { readUnverifiedClaims } from '../../daemon/adapters/credentials/signatures.ts';
import { DAY_MS, MINUTE_MS } from '../../protocols/time.ts';
import { OrgNode } from '../e2e/org-node.ts';
import { jump, runUntil } from './fast-clock.ts';

const create = (name: string, sections = {}) => OrgNode.create({ after }, name, { jobs: { host: 'off' }, ...sections });
const issuer = await create('issuer', { node: { roles: ['orchestrator'] }, org: { requireCredentials: true } });
const witness = await create('witness');
const NAMES = [
  'locked-out',
  'under-old-key',
  'away',
  'away-too',
  'revoked',
  'forgotten',
  'credential-revoked',
  'demoted',
] as const;
type Name = (typeof NAMES)[number];
const nodes = new Map(await Array.fromAsync(NAMES, async (name) => [name, await create(name)] as const));
const requests = new Map<Name, () => Promise<string>>();

const hears = (node: OrgNode, other: OrgNode) =>
  node.core.roster
    .members()
    .some(
      ({ peer, live, connected, heardAt }) =>
        peer === other.core.card.peer && live && connected && node.core.runtime.monotonic() - heardAt < MINUTE_MS,
    );
const isPaired = () => hears(issuer, witness) && (witness.core.membership.facts()?.endsAt ?? 0) > Date.now();

async function pass(ms: number): Promise<void> {
  const until = Date.now() + ms;
  await runUntil('time to pass', () => Date.now() > until);
}

async function passWeeks(weeks: number): Promise<void> {
  for (let week = 0; week < weeks; week++) await jump(7 * DAY_MS, isPaired);
}

/** Lets a node join and leave. It keeps its first credential for its return. Returns the id of the new one. */
async function visit(name: Name, roles = 'orchestrator'): Promise<string> {
  const node = nodes.get(name) ?? assert.fail();
  await issuer.invite(node, '--roles', roles);
  await node.start();
  const { identity, membership } = node.core;
  const { url = '', credential } = membership.member ?? assert.fail();
  const isLogged = ({ core }: OrgNode) =>
    core.replica.writers.findLastCredential(identity.peer)?.credential === credential.node;
  await runUntil(`the log of ${name}`, () => [issuer, witness].every(isLogged));
  await node.stop();
  await pass(MINUTE_MS / 2);
  const renew = async () =>
    readUnverifiedClaims((await enrol(url, { credential }, identity)).membership?.credential.node ?? '');
  if (!requests.has(name)) requests.set(name, () => renew().then((claims) => `renewed as ${claims?.roles}`, String));
  return readUnverifiedClaims(credential.node)?.jti ?? '';
}

async function assertAnswers(expected: Partial<Record<Name, RegExp>>): Promise<void> {
  for (const [name, pattern] of Object.entries(expected))
    assert.match(`${name}: ${await requests.get(name as Name)?.()}`, pattern);
}

const UNCONFIRMED = /no running node can confirm/;
const REFUSALS = {
  'locked-out': UNCONFIRMED,
  'under-old-key': /its issuer \S+ is revoked/,
  revoked: /the node \w+ is revoked/,
  forgotten: /has forgotten/,
  'credential-revoked': /a later credential of the node is revoked/,
  demoted: /renewed as aggregator$/,
};

test('returns / nodes leave, and an operator decides about them after a backup', async () => {
  const { issuer: oldKey } = await issuer.json('org', 'init', 'acme');
  await issuer.start();
  await issuer.invite(witness, '--roles', 'aggregator');
  await witness.start();
  await visit('under-old-key');
  assert.equal((await issuer.json('org', 'issuer')).replaced.id, oldKey);
  await visit('locked-out');
  await passWeeks(2);
  // An upgrade finds the file of 59284aba.
  for (const node of [issuer, witness]) {
    await node.stop();
    const { newest, lists } = JSON.parse(await readFile(join(node.dir, 'data/credentials.json'), 'utf8'));
    await node.write('data/credentials.json', JSON.stringify({ newest, lists }));
    await node.start();
  }
  for (const name of NAMES.slice(2)) await visit(name);
  await issuer.json('backup', 'backup', '--with-keys');
  await visit('demoted', 'aggregator');
  await issuer.json('peers', 'forget', 'forgotten');
  const later = await visit('credential-revoked');
  assert.equal((await issuer.cli('org', 'revoke', '--', 'revoked', later, oldKey)).code, 0);
});

test('returns / after the retention, only a node that was merely away gets its rights back', async () => {
  await passWeeks(8);
  assert.equal(new Set(issuer.core.replica.have().map(([origin]) => origin)).size, 2);
  await assertAnswers({ ...REFUSALS, away: /renewed as orchestrator$/ });
});

test('returns / a restored issuer readmits nobody until a peer tells it what it has missed', async () => {
  for (const node of [witness, issuer]) await node.stop();
  await rm(join(issuer.dir, 'data'), { recursive: true });
  await issuer.json('restore', 'backup');
  await issuer.start();
  await pass(MINUTE_MS);
  await assertAnswers(Object.fromEntries(NAMES.map((name) => [name, UNCONFIRMED])));
  await witness.start();
  await runUntil('the witness', isPaired);
  await pass(MINUTE_MS);
  await assertAnswers({ ...REFUSALS, 'away-too': /renewed as orchestrator$/ });
});
