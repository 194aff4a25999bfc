import { errorMessage, MeshError } from '#protocols/errors.ts';

/** Encrypted backups use the age format (https://age-encryption.org/v1), so `age -d` can decrypt them too. */
export const AGE_MAGIC = Buffer.from('age-encryption.org/');

/** What a backup is encrypted to: public keys or a passphrase. */
export type EncryptionKeys = { readonly recipients: readonly string[] } | { readonly passphrase: string };

/** Private keys or a passphrase to try on an encrypted backup. */
export interface DecryptionKeys {
  readonly identities?: readonly string[];
  readonly passphrase?: string;
}

export type EncryptStream = (plain: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;

/** @throws MeshError `usage` for an invalid recipient */
export async function createEncrypter(keys: EncryptionKeys): Promise<EncryptStream> {
  const encrypter = new (await import('age-encryption')).Encrypter();
  if ('passphrase' in keys) encrypter.setPassphrase(keys.passphrase);
  for (const recipient of 'recipients' in keys ? keys.recipients : []) {
    try {
      encrypter.addRecipient(recipient);
    } catch {
      // The value is not echoed, because it may be the private key.
      throw new MeshError('usage', { problem: '--encrypt-to takes an age public key, which starts with age1' });
    }
  }
  return async function* (plain) {
    yield* await encrypter.encrypt(ReadableStream.from(plain));
  };
}

/** @throws MeshError `backup-encrypted`, `backup-damaged`, and errors of the input stream */
export async function* decrypt(
  chunks: AsyncIterable<Uint8Array>,
  file: string,
  { identities = [], passphrase }: DecryptionKeys,
): AsyncGenerator<Uint8Array> {
  const cannotDecrypt = (problem: string) => new MeshError('backup-encrypted', { file, problem });
  if (identities.length === 0 && passphrase === undefined) throw cannotDecrypt('no key was given');
  const decrypter = new (await import('age-encryption')).Decrypter();
  if (passphrase !== undefined) decrypter.addPassphrase(passphrase);
  try {
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch {
    throw cannotDecrypt('the --identity file has a line that is not an age private key');
  }
  try {
    yield* await decrypter.decrypt(ReadableStream.from(chunks));
  } catch (error) {
    if (error instanceof MeshError) throw error;
    const problem = errorMessage(error);
    // The library has no error codes.
    if (problem.includes('no identity matched')) throw cannotDecrypt('the given key or passphrase does not decrypt it');
    throw new MeshError('backup-damaged', { file, problem }, { cause: error });
  }
}
