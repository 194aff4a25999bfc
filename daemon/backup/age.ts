import { MeshError, messageOf } from '../../protocols/errors.ts';

/** Encrypted backups are files of age (https://age-encryption.org/v1), so that `age -d` opens them too. */
export const AGE_MAGIC = Buffer.from('age-encryption.org/');

/** Who can open a backup. */
export type Lock = { readonly recipients: readonly string[] } | { readonly passphrase: string };

/** What may open one. */
export interface Unlock {
  readonly identities?: readonly string[];
  readonly passphrase?: string;
}

export type Encrypt = (plain: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;

/** @throws MeshError `usage` for a recipient that is none */
export async function encrypting(lock: Lock): Promise<Encrypt> {
  const encrypter = new (await import('age-encryption')).Encrypter();
  if ('passphrase' in lock) encrypter.setPassphrase(lock.passphrase);
  for (const recipient of 'recipients' in lock ? lock.recipients : []) {
    try {
      encrypter.addRecipient(recipient);
    } catch {
      // Not repeated, because it may be the private key.
      throw new MeshError('usage', { problem: '--encrypt-to takes a public key of age, which begins with age1' });
    }
  }
  return async function* (plain) {
    yield* await encrypter.encrypt(ReadableStream.from(plain));
  };
}

/** @throws MeshError `backup-encrypted`, `backup-damaged`, and errors of the chunks */
export async function* decrypted(
  chunks: AsyncIterable<Uint8Array>,
  file: string,
  { identities = [], passphrase }: Unlock,
): AsyncGenerator<Uint8Array> {
  const locked = (problem: string) => new MeshError('backup-encrypted', { file, problem });
  if (identities.length === 0 && passphrase === undefined) throw locked('no key was given');
  const decrypter = new (await import('age-encryption')).Decrypter();
  if (passphrase !== undefined) decrypter.addPassphrase(passphrase);
  try {
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch {
    throw locked('the file of --identity has a line that is no private key of age');
  }
  try {
    yield* await decrypter.decrypt(ReadableStream.from(chunks));
  } catch (error) {
    if (error instanceof MeshError) throw error;
    const problem = messageOf(error);
    // The library has no codes.
    if (problem.includes('no identity matched')) throw locked('the given key or passphrase does not open it');
    throw new MeshError('backup-damaged', { file, problem }, { cause: error });
  }
}
