import { createHash, createHmac } from 'node:crypto';
import { type OrgKey, parseOrgKey } from '../../daemon/adapters/credentials/org-key.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { CREDENTIAL_TIMES, type Credential, type NodeClaims } from '../../protocols/orgs/credential.ts';
import { type TestOrg, testOrg } from '../fakes/orgs.ts';
import { damagedBytes, pick, pickBytes, type Random } from './damage.ts';

const DAY = CREDENTIAL_TIMES.node;

export interface Forger {
  readonly org: TestOrg;
  /** The only credential that the peer may show. */
  readonly valid: Credential;
  /** Returns one that it may not. */
  forged(random: Random): Credential;
}

/**
 * Creates two orgs with constant keys, so that a seed always makes the same credentials.
 * @param peer the peer that shows them
 * @param now seconds since 1970
 */
export async function createForger(peer: PeerId, other: PeerId, now: number): Promise<Forger> {
  const org = await testOrg('globex', now, [keyOf('root'), keyOf('issuer')]);
  const stranger = await testOrg('initech', now, [keyOf('other root'), keyOf('other issuer')]);
  const impostor = await testOrg('globex', now, [keyOf('third root'), keyOf('third issuer')]);
  const claims: NodeClaims = {
    iss: 'globex',
    sub: peer,
    jti: 'one',
    aud: 'mindmesh',
    roles: ['orchestrator'],
    cluster: 'eu',
    generals: ['*'],
    iat: now,
    exp: now + DAY,
  };
  const valid = await org.sign(claims);
  const unfit: readonly Partial<NodeClaims>[] = [
    { sub: other },
    { aud: 'test' },
    { roles: ['general'] },
    { iss: 'initech' },
    { iat: now - 2 * DAY, exp: now - DAY },
    { iat: now + DAY, exp: now + 2 * DAY },
    { nbf: now + DAY },
    { exp: now + 40 * DAY },
  ];
  const signed = await Promise.all([
    ...unfit.map((fields) => org.sign({ ...claims, ...fields })),
    stranger.sign({ ...claims, iss: 'initech' }),
    ...[stranger, impostor].map((each) => each.sign(claims)),
  ]);
  const texts = [valid, ...signed].flatMap(({ node, issuer }) => [node, issuer]);
  const forged = (random: Random): Credential => {
    if (random() < 0.2) return pick(signed, random);
    const field = pick(['node', 'issuer'] as const, random);
    return { ...valid, [field]: forgedText(valid[field], texts, org.issuer, random) };
  };
  return { org, valid, forged };
}

/** Returns a text that the signer of `text` did not sign, or that was made for another purpose. */
function forgedText(text: string, texts: readonly string[], { key }: OrgKey, random: Random): string {
  const [header = '', claims = '', signature = ''] = text.split('.');
  const [otherHeader = '', otherClaims = '', otherSignature = ''] = pick(texts, random).split('.');
  const headerOf = (fields: object) => encoded({ ...Object(decoded(header)), ...fields });
  const changed = { ...Object(decoded(claims)), [pick(['exp', 'sub', 'aud', 'key', 'jti'], random)]: random() };
  const byName = headerOf({ alg: 'HS256' });
  const forgeries: readonly (() => string)[] = [
    () => pick(texts, random),
    () => `${header}.${claims}.${otherSignature}`,
    () => `${header}.${otherClaims}.${signature}`,
    () => `${otherHeader}.${claims}.${signature}`,
    () => `${header}.${encoded(changed)}.${signature}`,
    () => `${headerOf({ alg: pick(['none', 'None', 'ES256', 'Ed25519'], random) })}.${claims}.${signature}`,
    () => `${headerOf({ alg: 'none' })}.${claims}.`,
    // The public key as the secret of a symmetric algorithm.
    () => `${byName}.${claims}.${createHmac('sha256', key).update(`${byName}.${claims}`).digest('base64url')}`,
    () => `${headerOf({ jwk: { kty: 'OKP', crv: 'Ed25519', x: key } })}.${claims}.${signature}`,
    () => text + pick(['.', 'A', '=', ' ', '\n'], random),
    () => text.replaceAll('-', '+').replaceAll('_', '/'),
    () => damagedBytes(Buffer.from(text), random).toString(),
    () => pickBytes(200, random).toString('base64url'),
  ];
  return pick(forgeries, random)();
}

function encoded(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

function decoded(part: string): unknown {
  return JSON.parse(Buffer.from(part, 'base64url').toString());
}

/** Precedes the 32 secret bytes of an Ed25519 key in PKCS #8 (RFC 8410). */
const PKCS8 = Buffer.from('302e020100300506032b657004220420', 'hex');

function keyOf(name: string): OrgKey {
  const der = Buffer.concat([PKCS8, createHash('sha256').update(name).digest()]);
  const key = parseOrgKey(`-----BEGIN PRIVATE KEY-----\n${der.toString('base64')}\n-----END PRIVATE KEY-----\n`);
  if (key === undefined) throw new Error(`${name} is no key`);
  return key;
}
