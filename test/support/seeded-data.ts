// Data that looks random, but is the same in every run and on every machine.
import { checkPrimeSync, createHash, createPrivateKey, type KeyObject, randomInt } from 'node:crypto';

/**
 * The seed of tests that generate their cases, which name it when they fail. `SEED=N` repeats such a run, and
 * `SEED=random` tries new cases.
 */
export const SEED: number = parseSeed(process.env.SEED ?? '1');

function parseSeed(text: string): number {
  if (text === 'random') return randomInt(2 ** 32);
  if (!/^\d{1,10}$/.test(text)) throw new Error(`SEED is "${text}": set it to a whole number, or to "random"`);
  return Number(text);
}

/** Returns bytes that depend only on the name, and cannot be compressed. */
export function drawBytes(name: string, length: number): Buffer {
  return createHash('shake256', { outputLength: length }).update(name).digest();
}

let uuidCount = 0;

/** Returns the next UUID of a fixed sequence. It is unique within this process. */
export function nextUuid(): string {
  const hex = drawBytes(`uuid ${uuidCount++}`, 15).toString('hex');
  return hex.replace(/^(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-8$4-');
}

/** PKCS #8 up to the 32 bytes of the key (RFC 8410). */
const ED25519_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** Returns a valid private key as PEM that depends only on the name. It is computed, so that no key is committed. */
export function drawPrivateKey(name: string, type: 'rsa' | 'ed25519'): string {
  const key = type === 'rsa' ? drawRsaKey(name) : drawEd25519Key(name);
  return key.export({ type: 'pkcs8', format: 'pem' }).toString();
}

function drawEd25519Key(name: string): KeyObject {
  return createPrivateKey({ key: Buffer.concat([ED25519_PREFIX, drawBytes(name, 32)]), format: 'der', type: 'pkcs8' });
}

const RSA_EXPONENT = 65_537n;

/** Node cannot generate a key from a seed. */
function drawRsaKey(name: string): KeyObject {
  const [p, q] = [drawPrime(`${name} p`), drawPrime(`${name} q`)];
  const d = invert(RSA_EXPONENT, (p - 1n) * (q - 1n));
  const numbers = { n: p * q, e: RSA_EXPONENT, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: invert(q, p) };
  const fields = Object.entries(numbers).map(([field, value]) => [field, toBase64Url(value)]);
  return createPrivateKey({ key: { kty: 'RSA', ...Object.fromEntries(fields) }, format: 'jwk' });
}

/** The two highest of its 1 024 bits are set, so that a product of two has 2 048. */
function drawPrime(name: string): bigint {
  let candidate = BigInt(`0x${drawBytes(name, 128).toString('hex')}`) | (3n << 1_022n) | 1n;
  while (candidate % RSA_EXPONENT === 1n || !checkPrimeSync(candidate)) candidate += 2n;
  return candidate;
}

/** Extended Euclidean algorithm. */
function invert(value: bigint, modulus: bigint): bigint {
  let [rest, nextRest, factor, nextFactor] = [value, modulus, 1n, 0n];
  while (nextRest !== 0n) {
    const quotient = rest / nextRest;
    [rest, nextRest] = [nextRest, rest - quotient * nextRest];
    [factor, nextFactor] = [nextFactor, factor - quotient * nextFactor];
  }
  return (factor + modulus) % modulus;
}

function toBase64Url(value: bigint): string {
  const hex = value.toString(16);
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').toString('base64url');
}
