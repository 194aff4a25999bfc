import { readFile, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys';
import type { Ed25519PrivateKey } from '@libp2p/interface';
import { asMeshError, errorMessage, MeshError } from '#protocols/errors.ts';
import type { Identity } from '#roles/ports/runtime.ts';
import { createFileAtomic } from '../../node/config/write-file.ts';
import { createIdentity, isConsistentKeyPair } from './ed25519.ts';

export interface LoadedIdentity {
  readonly identity: Identity;
  /** The same key in the form that libp2p requires. */
  readonly privateKey: Ed25519PrivateKey;
}

/**
 * Loads the node's Ed25519 key. The first call creates it, with mode 0600.
 * @throws MeshError `secret-exposed` if other users can access the file, `key-damaged` if it holds no Ed25519
 * key, `secret-unreadable` if this user may not read it, `data-dir-unusable` if it cannot be created.
 */
export async function loadIdentity(keyFile: string): Promise<LoadedIdentity> {
  if (!(await exists(keyFile))) await writeOnce(keyFile, await createKey());
  const privateKey = parseKey(keyFile, await readSecret(keyFile));
  return { identity: createIdentity(privateKey), privateKey };
}

/** Returns the bytes of a new key file. It is one line: base64 of libp2p's protobuf form of the private key. */
export async function createKey(): Promise<Uint8Array> {
  const key = await generateKeyPair('Ed25519');
  const text = Buffer.from(privateKeyToProtobuf(key)).toString('base64');
  return Buffer.from(`${text}\n`);
}

async function exists(file: string): Promise<boolean> {
  try {
    await stat(file);
    return true;
  } catch (error) {
    if (isErrno(error, 'ENOENT')) return false;
    throw unreadableError(file, error);
  }
}

/** Keeps a key that another process created meanwhile. */
async function writeOnce(file: string, bytes: Uint8Array): Promise<void> {
  try {
    await createFileAtomic(file, bytes);
  } catch (error) {
    const problem = String(asMeshError(error).facts.problem);
    throw new MeshError('data-dir-unusable', { dir: dirname(file), problem }, { cause: error });
  }
}

async function readSecret(file: string): Promise<string> {
  const stats = await stat(file);
  if (isExposed(stats)) {
    throw new MeshError('secret-exposed', { file, mode: (stats.mode & 0o777).toString(8).padStart(4, '0') });
  }
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    throw unreadableError(file, error);
  }
}

/**
 * Whether other users can access the file: the world, or a group that this process is not in. Group access is allowed
 * otherwise, because a Kubernetes volume belongs to the pod's fsGroup.
 */
function isExposed({ mode, gid }: { readonly mode: number; readonly gid: number }): boolean {
  if (process.getgroups === undefined || process.getegid === undefined) return false;
  if ((mode & 0o007) !== 0) return true;
  return (mode & 0o070) !== 0 && gid !== process.getegid() && !process.getgroups().includes(gid);
}

function parseKey(file: string, text: string): Ed25519PrivateKey {
  const damagedError = (problem: string, cause?: unknown) => new MeshError('key-damaged', { file, problem }, { cause });
  let key: ReturnType<typeof privateKeyFromProtobuf>;
  try {
    key = privateKeyFromProtobuf(Buffer.from(text.trim(), 'base64'));
  } catch (error) {
    throw damagedError(errorMessage(error), error);
  }
  if (key.type !== 'Ed25519') throw damagedError(`the key type is ${key.type}, expected Ed25519`);
  if (!isConsistentKeyPair(key.raw)) throw damagedError('the private key does not match the public key');
  return key;
}

function unreadableError(file: string, error: unknown): MeshError {
  return new MeshError(
    'secret-unreadable',
    { name: 'node key', file, problem: errorMessage(error) },
    { cause: error, fix: 'Make the file readable by the user that runs the node, or correct node.keyFile.' },
  );
}

function isErrno(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
