import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import type { Ed25519PrivateKey } from '@libp2p/interface';
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id';
import { BoundedMap } from '#lib/bounded-map.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import type { Identity } from '#roles/ports/runtime.ts';

/** Larger than any mesh, but bounded so that forged peer ids cannot exhaust memory. */
const MAX_CACHED_KEYS = 1_024;
/** A raw libp2p private key is the 32-byte seed followed by the public key. */
const SEED_BYTES = 32;
/** The ASN.1 header before the seed of an Ed25519 key. */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/**
 * Signs and verifies with node:crypto instead of libp2p's own functions, because it is synchronous and about twice as
 * fast.
 */
export function createIdentity(privateKey: Ed25519PrivateKey): Identity {
  const ownKey = toPrivateKeyObject(privateKey.raw);
  return {
    peer: parsePeerId(peerIdFromPrivateKey(privateKey).toString()),
    sign: (bytes) => sign(null, bytes, ownKey),
    verify: createVerifier(),
  };
}

/** Verifies signatures of any peer; needs no private key. */
export function createVerifier(): Identity['verify'] {
  const keys = new BoundedMap<PeerId, KeyObject | undefined>(MAX_CACHED_KEYS);
  return (peer, bytes, signature) => {
    if (!keys.has(peer)) keys.set(peer, toPublicKeyObject(peer));
    const key = keys.get(peer);
    return key !== undefined && verify(null, bytes, key, signature);
  };
}

/** Whether the public half of a raw key matches its seed. A flipped bit in either half is detected. */
export function isConsistentKeyPair(raw: Uint8Array): boolean {
  const derived = createPublicKey(toPrivateKeyObject(raw)).export({ format: 'jwk' }).x;
  return derived === base64url(raw.subarray(SEED_BYTES));
}

/**
 * Builds the key from its seed alone (RFC 8410, section 7). Given both halves, Node reports a mismatch with an error of
 * its own.
 */
function toPrivateKeyObject(raw: Uint8Array): KeyObject {
  const der = Buffer.concat([PKCS8_PREFIX, raw.subarray(0, SEED_BYTES)]);
  return createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
}

/**
 * Extracts the public key from the peer id. Returns undefined for other key types and for strings that are not peer
 * ids.
 */
function toPublicKeyObject(peer: PeerId): KeyObject | undefined {
  try {
    const id = peerIdFromString(peer);
    if (id.type !== 'Ed25519') return undefined;
    return createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: base64url(id.publicKey.raw) }, format: 'jwk' });
  } catch {
    // Not a peer id, so no signature can be valid for it.
    return undefined;
  }
}

function base64url(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64url');
}
