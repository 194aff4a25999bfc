import { generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIPv4 } from 'node:net';

/** All in PEM. */
export interface ServerIdentity {
  readonly authority: string;
  readonly cert: string;
  readonly key: string;
}

const DAY_MS = 86_400_000;
const OIDS = {
  commonName: '550403',
  ecdsaWithSha256: '2a8648ce3d040302',
  subjectKeyId: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyId: '551d23',
};

/** Creates a certificate for these hosts, and an authority whose key is forgotten at once (RFC 5280). */
export function createServerIdentity(hosts: readonly string[]): ServerIdentity {
  const generate = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const [authority, server, keyId] = [generate(), generate(), randomBytes(20)];
  const issuer = encodeName('mindmesh sandbox');
  const issue = (subject: Buffer, key: KeyObject, extensions: readonly Buffer[]) => {
    const algorithm = sequence(encodeOid('ecdsaWithSha256'));
    const content = sequence(
      encode(0xa0, encode(0x02, Buffer.of(2))),
      encode(0x02, Buffer.of(1), randomBytes(15)),
      algorithm,
      issuer,
      sequence(encodeTime(Date.now() - DAY_MS), encodeTime(Date.now() + 7 * DAY_MS)),
      subject,
      key.export({ type: 'spki', format: 'der' }),
      encode(0xa3, sequence(...extensions)),
    );
    const signature = encode(0x03, Buffer.of(0), sign('sha256', content, authority.privateKey));
    return new X509Certificate(sequence(content, algorithm, signature)).toString();
  };
  const names = hosts.map((host) =>
    isIPv4(host) ? encode(0x87, Buffer.from(host.split('.').map(Number))) : encode(0x82, Buffer.from(host)),
  );
  return {
    authority: issue(issuer, authority.publicKey, [
      encodeExtension('basicConstraints', sequence(TRUE), TRUE),
      encodeExtension('keyUsage', encode(0x03, Buffer.of(2, 0x04)), TRUE),
      encodeExtension('subjectKeyId', encode(0x04, keyId)),
    ]),
    cert: issue(encodeName('registries'), server.publicKey, [
      encodeExtension('subjectAltName', sequence(...names)),
      encodeExtension('authorityKeyId', sequence(encode(0x80, keyId))),
    ]),
    key: String(server.privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

const TRUE = encode(0x01, Buffer.of(0xff));

/** Encodes a DER value of less than 64 KiB. */
function encode(tag: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), body]);
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return encode(0x30, ...parts);
}

function encodeOid(name: keyof typeof OIDS): Buffer {
  return encode(0x06, Buffer.from(OIDS[name], 'hex'));
}

function encodeName(name: string): Buffer {
  return sequence(encode(0x31, sequence(encodeOid('commonName'), encode(0x0c, Buffer.from(name)))));
}

function encodeTime(ms: number): Buffer {
  return encode(0x17, Buffer.from(`${new Date(ms).toISOString().replaceAll(/\D/g, '').slice(2, 14)}Z`));
}

function encodeExtension(name: keyof typeof OIDS, value: Buffer, ...critical: readonly Buffer[]): Buffer {
  return sequence(encodeOid(name), ...critical, encode(0x04, value));
}
