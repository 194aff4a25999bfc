import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { signRevocations } from '../../../daemon/adapters/credentials/issue.ts';
import { Membership } from '../../../daemon/adapters/credentials/membership.ts';
import { writeOrgFile } from '../../../daemon/adapters/credentials/org-files.ts';
import { OrgPeers } from '../../../daemon/adapters/credentials/org-peers.ts';
import { CredentialRecord } from '../../../daemon/adapters/credentials/record.ts';
import { parsePeerId } from '../../../protocols/ids.ts';
import { fakeIdentity } from '../../fakes/fake-identity.ts';
import { FakeNetwork } from '../../fakes/fake-mesh.ts';
import { ManualClock, manualRuntime } from '../../fakes/manual-runtime.ts';
import { NO_HISTORY, testOrg } from '../../fakes/orgs.ts';
import { waitFor } from '../../support/wait-for.ts';
import { stopAtEnd, stopEverything } from '../mesh-of.ts';
import { assertNothingUncaught } from '../process-watch.ts';
import { newBorder, type TestBorder } from './border-of.ts';

const NOW = Math.floor(Date.now() / 1_000);
const MINUTE_MS = 60_000;
const ISSUER = parsePeerId(`12D3KooW${'s'.repeat(44)}`);
const acme = await testOrg('acme', NOW);
const globex = await testOrg('globex', NOW);

after(stopEverything);
after(assertNothingUncaught);

function manualTime() {
  const clock = new ManualClock();
  const { after: wait, monotonic, wall } = manualRuntime({ clock, wall: NOW * 1_000 });
  return { clock, time: { after: wait, monotonic, wall } };
}

async function connected(from: TestBorder, to: TestBorder): Promise<void> {
  if (to.border.addresses().length === 0) {
    to.know([from.org]);
    await to.border.start();
  }
  from.know([to]);
  await from.border.start();
  const isOpen = ({ border }: TestBorder, { org }: TestBorder) => border.connections().get(org.name) === 1;
  // The caller gives up after a time, so it must have its answer before the clock moves.
  await waitFor('the connection', () => isOpen(to, from) && isOpen(from, to));
}

test('border / validity / a file with revocations at an issuer ends connections of all other orgs within a minute', async () => {
  const { clock, time } = manualTime();
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-revocations-'));
  stopAtEnd(() => rm(dir, { recursive: true, maxRetries: 5 }));
  const border = (org: typeof acme) => newBorder(org, {}, time);
  const [honest, revoked] = [await border(acme), await border(acme)];
  const [met, other] = [await border(globex), await border(globex)];

  // The revoked node is connected with a node that no other node of its org ever meets.
  await connected(honest, met);
  await connected(revoked, other);
  const network = new FakeNetwork();
  const runtime = manualRuntime({ clock, wall: NOW * 1_000 });
  const record = await CredentialRecord.open(join(dir, 'record.json'));
  const files = { dir, issuerFile: join(dir, 'issuer.json'), keys: [acme.root.key] };
  const issuer = new Membership(
    { org: 'acme', network: 'mindmesh', roles: ['orchestrator'], cluster: 'eu', ...files },
    { identity: fakeIdentity(ISSUER), runtime, record, keysOf: () => [] },
  );
  stopAtEnd(async () => issuer.stop());
  const parts = { runtime, issuers: () => [] };
  new OrgPeers({ ...NO_HISTORY, ...parts, mesh: network.mesh(ISSUER), credentials: issuer.credentials, record });
  for (const node of [honest, met, other])
    new OrgPeers({ ...NO_HISTORY, ...parts, ...node, mesh: network.mesh(node.peer) });
  network.connect(ISSUER, honest.peer);
  network.connect(met.peer, other.peer);
  await issuer.start();

  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [revoked.peer], credentials: [], issuers: [] };
  const signed = { list: await signRevocations(claims, acme.issuer), issuer: acme.certificate };
  await writeOrgFile(join(dir, 'revoked-12345678.json'), signed);
  // Only the look at the file has to wait for the clock.
  await clock.advance(MINUTE_MS / 6);
  await waitFor('the revoked node is out', () => other.border.connections().get('acme') === 0);
  assert.equal(met.border.connections().get('acme'), 1);
});

test('border / validity / an expired credential ends its open connection within a minute (T2)', async () => {
  const { clock, time } = manualTime();
  const [caller, called] = [await newBorder(acme, {}, time), await newBorder(globex, {}, time)];
  const grant = { aud: 'mindmesh', roles: ['orchestrator' as const], cluster: 'eu', generals: ['*'] };
  const life = { iat: NOW, exp: NOW + 2 * 60 };
  caller.own = await acme.sign({ iss: 'acme', sub: caller.peer, jti: 'one', ...grant, ...life });
  await connected(caller, called);
  await clock.advance(2 * MINUTE_MS - 1);
  assert.equal(called.border.connections().get('acme'), 1);
  await clock.advance(MINUTE_MS);
  assert.equal(called.border.connections().get('acme'), 0);
});
