import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BorderOffer, BorderReply } from '../../../../protocols/orgs/border.ts';
import { APPROVAL_GENERAL } from '../../../../protocols/reserved-names.ts';
import { OfferCounter } from '../../../../roles/border/offer-counter.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { FakeNetwork } from '../../../fakes/fake-mesh.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';

const NAMES = ['a', 'b', 'c'] as const;
const FROM = { org: 'globex', peer: peerNamed('partner') };
const OFFER: BorderOffer = {
  type: 'offer',
  task: '0'.repeat(32),
  general: 'security-general',
  priority: 'normal',
  deadline: 1,
  event: { kind: 'pr_created', type: 'opened', subject: 'acme/app#1', time: '2026-01-02T03:04:05Z', data: {} },
};

/** Nodes that all accept work of others, or only the named ones. */
function nodesWith(accepting: readonly string[] = NAMES) {
  const network = new FakeNetwork();
  const runtime = manualRuntime();
  const members = NAMES.map((name) => memberOf(name, accepting.includes(name) ? { offers: [APPROVAL_GENERAL] } : {}));
  const decided: string[] = [];
  const counters = NAMES.map((name) => {
    const self = peerNamed(name);
    const counter = new OfferCounter({ self, org: 'acme', mesh: network.mesh(self), runtime, members: () => members });
    counter.serve(async (from, offer) => {
      assert.deepEqual({ from, offer }, { from: FROM, offer: OFFER });
      decided.push(name);
      return { type: 'accepted' };
    });
    return counter;
  });
  const passed = () => Promise.all(counters.map((counter) => counter.pass(FROM, OFFER)));
  return { network, runtime, decided, passed };
}

test('offer counter / whichever node is asked, the same one decides', async () => {
  const { network, decided, passed } = nodesWith();
  network.connectAll(NAMES.map(peerNamed));
  const replies = await passed();
  assert.equal(replies.filter((reply) => reply === undefined).length, 1);
  assert.equal(decided.length, 2);
  assert.equal(new Set(decided).size, 1);
});

test('offer counter / only nodes that accept work of other orgs count', async () => {
  const { network, decided, passed } = nodesWith(['b']);
  network.connectAll(NAMES.map(peerNamed));
  const accepted: BorderReply = { type: 'accepted' };
  assert.deepEqual(await passed(), [accepted, undefined, accepted]);
  assert.deepEqual(decided, ['b', 'b']);
});

test('offer counter / while the node that counts cannot be reached, the other org has to ask again', async () => {
  const { passed } = nodesWith(['b']);
  const busy: BorderReply = { type: 'busy', retryAfterMs: 5_000 };
  assert.deepEqual(await passed(), [busy, undefined, busy]);
});

test('offer counter / a node that neither opens the stream nor refuses it is waited for only 5 s', async () => {
  const runtime = manualRuntime();
  const counter = new OfferCounter({
    self: peerNamed('a'),
    org: 'acme',
    runtime,
    mesh: { open: () => new Promise(() => {}), serve: () => {} },
    members: () => [memberOf('b', { offers: [APPROVAL_GENERAL] })],
  });
  const reply = counter.pass(FROM, OFFER);
  await runtime.advance(5_000);
  assert.deepEqual(await reply, { type: 'busy', retryAfterMs: 5_000 });
});
