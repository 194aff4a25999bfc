import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SignInPeers } from '../../../../../../daemon/web/http/auth/sign-in-peers.ts';
import type { BrowserToken } from '../../../../../../protocols/wire/sign-in-frames.ts';
import type { Member } from '../../../../../../roles/ports/mesh/roster.ts';
import { cardOf, peerNamed } from '../../../../../fakes/cards.ts';
import { FakeNetwork } from '../../../../../fakes/fake-mesh.ts';
import { manualRuntime, settled } from '../../../../../fakes/manual-runtime.ts';
import { presenceOf } from '../../../../../mesh/presence-of.ts';

const HASH = 'a'.repeat(64);
const NAMES = ['asking', 'stalled', 'issuer'];
const TOKEN: BrowserToken = {
  sha256: HASH,
  name: 'browser',
  user: 'ada',
  role: 'admin',
  createdAt: 0,
  expiresAt: 1,
  issuer: peerNamed('issuer'),
  signature: 'AA',
};

function memberNamed(name: string): Member {
  const peer = peerNamed(name);
  const presence = { ...presenceOf(peer), card: { ...cardOf(name), roles: ['orchestrator' as const] } };
  return { peer, presence, live: true, quiet: false, connected: true, heardAt: 0, driftMs: 0 };
}

test('sign-in / peers / a link of another orchestrator is redeemed without waiting for a stalled one', async () => {
  const network = new FakeNetwork();
  const parts = {
    roster: { members: () => NAMES.map(memberNamed), onChange: () => {} },
    browsers: { all: () => [], merge: async () => {}, onChange: () => {} },
    runtime: manualRuntime(),
    mayIssue: () => true,
  };
  const [asking, stalled, issuer] = NAMES.map(peerNamed).map(
    (self) => new SignInPeers({ ...parts, self, mesh: network.mesh(self) }),
  );
  stalled?.serve(() => new Promise(() => {}));
  issuer?.serve(async () => TOKEN);
  network.connectAll(NAMES.map(peerNamed));
  const redeemed = asking?.redeem({ kind: 'link', secretHash: HASH, sha256: HASH });
  assert.deepEqual(await Promise.race([redeemed, settled()]), TOKEN);
});
