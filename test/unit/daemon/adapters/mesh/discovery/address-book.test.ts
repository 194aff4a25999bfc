import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLoopback } from '../../../../../../daemon/adapters/mesh/addresses.ts';
import { AddressBook } from '../../../../../../daemon/adapters/mesh/discovery/address-book.ts';
import { createNetworks, DEFAULT_NETWORKS } from '../../../../../../daemon/adapters/mesh/networks.ts';
import type { PeerId } from '../../../../../../protocols/ids.ts';
import { peerNamed } from '../../../../../fakes/cards.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';
import { presenceOf } from '../../../../../mesh/presence-of.ts';

const SELF = peerNamed('self');
const MINUTE = 60_000;

function newBook() {
  const runtime = manualRuntime();
  const networks = createNetworks(DEFAULT_NETWORKS);
  const mayDial = (address: string) => networks.contain(address) && !isLoopback(address);
  const book = new AddressBook({ self: SELF }, { mayDial, runtime });
  const hear = (peer: PeerId, ...addresses: readonly string[]) =>
    book.record({ ...presenceOf(peer), addresses: [...addresses] });
  return { book, runtime, hear };
}

const at = (host: string) => `/ip4/${host}/tcp/7946`;

const ADDRESSES: readonly { readonly address: string; readonly why: string; readonly kept: boolean }[] = [
  { address: at('10.0.0.5'), why: 'a private network', kept: true },
  { address: at('100.64.0.7'), why: 'the overlay', kept: true },
  { address: '/ip6/fd7a:115c:a1e0::1/tcp/7946', why: 'the overlay, IPv6', kept: true },
  { address: '/dns4/mesh.example/tcp/443', why: 'a name, resolved before each dial', kept: true },
  { address: at('169.254.169.254'), why: 'outside of mesh.networks', kept: false },
  { address: at('8.8.8.8'), why: 'outside of mesh.networks', kept: false },
  { address: at('127.0.0.1'), why: 'this machine', kept: false },
  { address: '/ip6/::ffff:127.0.0.1/tcp/7946', why: 'this machine, mapped into IPv6', kept: false },
  { address: '/ip4/10.0.0.5/udp/7946/quic-v1', why: 'not TCP', kept: false },
  { address: '/ip4/10.0.0.5/tcp/0', why: 'no port', kept: false },
  { address: '/ip4/mesh.example/tcp/1', why: 'no address', kept: false },
  { address: `/dns4/${'a'.repeat(400)}/tcp/1`, why: 'too long', kept: false },
  { address: '', why: 'nothing', kept: false },
];
for (const { address, why, kept } of ADDRESSES) {
  test(`mesh / address book / ${address.slice(0, 40)} is ${why}: ${kept ? 'kept' : 'dropped'}`, () => {
    const { book, hear } = newBook();
    hear(peerNamed('a'), address);
    assert.deepEqual(book.addressesOf(peerNamed('a')), kept ? [address] : []);
  });
}

test('mesh / address book / keeps the newest presence and ignores a replayed one', () => {
  const { book, hear } = newBook();
  const a = peerNamed('a');
  const old = { ...presenceOf(a), addresses: [at('10.0.0.1')] };
  assert.equal(book.record(old), true);
  assert.equal(hear(a, at('10.0.0.2')), true);
  assert.equal(hear(a, at('10.0.0.2')), false);
  assert.equal(book.record(old), false);
  assert.deepEqual(book.addressesOf(a), [at('10.0.0.2')]);
});

test('mesh / address book / limits the addresses of a member and the number of members', () => {
  const { book, hear } = newBook();
  hear(peerNamed('a'), ...Array.from({ length: 200 }, (_, i) => at(`10.0.0.${i}`)));
  assert.equal(book.addressesOf(peerNamed('a')).length, 8);
  for (let i = 0; i < 4_096; i++) hear(peerNamed(`n${i}`), at('10.0.0.1'));
  assert.deepEqual(book.addressesOf(peerNamed('a')), []);
  assert.equal(book.addressesOf(peerNamed('n4095')).length, 1);
});

test('mesh / address book / a small mesh is fully connected; among a thousand members each keeps a few connections', () => {
  const { book, hear } = newBook();
  hear(SELF, at('10.0.0.1'));
  const few = ['a', 'b', 'c'].map(peerNamed);
  for (const peer of few) hear(peer, at('10.0.0.1'));
  hear(peerNamed('mute'));
  assert.deepEqual([...book.neighbours()].sort(), [...few].sort());
  for (let i = 0; i < 1_000; i++) hear(peerNamed(`n${i}`), at('10.0.0.1'));
  const chosen = book.neighbours();
  assert.equal(chosen.length, 6);
  hear(peerNamed('n0'), at('10.0.0.1'));
  assert.deepEqual(book.neighbours(), chosen, 'the choice is stable');
});

test('mesh / address book / a silent member stays a neighbour for an hour, besides the live ones', async () => {
  const { book, runtime, hear } = newBook();
  const [a, b] = [peerNamed('a'), peerNamed('b')];
  hear(a, at('10.0.0.1'));
  await runtime.advance(30 * MINUTE);
  hear(b, at('10.0.0.2'));
  assert.deepEqual(book.neighbours(), [b, a]);
  await runtime.advance(31 * MINUTE);
  assert.deepEqual(book.neighbours(), [b]);
});
