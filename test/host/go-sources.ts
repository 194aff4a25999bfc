import { createHash, createPrivateKey, createPublicKey, sign } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Files } from './build-world.ts';
import { zip } from './package-sources.ts';

const DATABASE_NAME = 'sums.invalid';
/** An Ed25519 key in PKCS #8 is this, followed by its seed. */
const KEY_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

const sha256 = (...parts: (string | Buffer)[]) =>
  createHash('sha256')
    .update(Buffer.concat(parts.map((part) => Buffer.from(part))))
    .digest();

/** Adds a module to a directory that serves as a proxy. @returns its lines for go.sum */
export function addGoModule(dir: string, name: string, version: string, files: Files): string {
  const path = join(dir, name, '@v', version);
  const mod = `module ${name}\n`;
  const all = Object.entries({ 'go.mod': mod, ...files }).map(([file, text]) => [`${name}@${version}/${file}`, text]);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(join(path, '../list'), `${version}\n`);
  writeFileSync(`${path}.info`, JSON.stringify({ Version: version }));
  writeFileSync(`${path}.mod`, mod);
  zip(`${path}.zip`, Object.fromEntries(all));
  return `${name} ${version} ${hashFiles(Object.fromEntries(all))}\n${name} ${version}/go.mod ${hashFiles({ 'go.mod': mod })}\n`;
}

/** https://pkg.go.dev/golang.org/x/mod/sumdb/dirhash#Hash1 */
function hashFiles(files: Files): string {
  const lines = Object.keys(files)
    .sort()
    .map((name) => `${sha256(files[name] ?? '').toString('hex')}  ${name}\n`);
  return `h1:${sha256(...lines).toString('base64')}`;
}

/** Starts a checksum database that knows one module. https://go.dev/ref/mod#checksum-database */
export async function startChecksumDatabase(record: string) {
  const key = createPrivateKey({
    key: Buffer.concat([KEY_PREFIX, sha256(DATABASE_NAME)]),
    format: 'der',
    type: 'pkcs8',
  });
  const publicKey = Buffer.concat([
    Buffer.of(1),
    createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-32),
  ]);
  const id = sha256(`${DATABASE_NAME}\n`, publicKey).subarray(0, 4);
  const leaf = sha256(Buffer.of(0), record);
  const tree = `go.sum database tree\n1\n${leaf.toString('base64')}\n`;
  const signature = Buffer.concat([id, sign(null, Buffer.from(tree), key)]).toString('base64');
  const server = createServer(({ url = '' }, response) =>
    response.end(url.startsWith('/tile/') ? leaf : `0\n${record}\n${tree}\n— ${DATABASE_NAME} ${signature}\n`),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    /** The value of `GOSUMDB`. */
    setting: `${DATABASE_NAME}+${id.toString('hex')}+${publicKey.toString('base64')} ${url}`,
    close: () => server[Symbol.asyncDispose](),
  };
}
