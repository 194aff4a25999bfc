import { open } from 'node:fs/promises';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { DecryptionKeys, EncryptionKeys } from '../../../adapters/backup/age.ts';
import { resolveArgPath } from '../../../node/config/paths.ts';
import { type Args, getList, getString, usageError } from '../args.ts';
import type { Terminal } from '../terminal.ts';

const MAX_BYTES = 64 * 1024;
/** Anyone who has the file can brute-force the passphrase offline. */
const MIN_PASSPHRASE_LENGTH = 12;

/**
 * Reads `--encrypt-to` and `--passphrase-file`; undefined if neither is given.
 * @throws MeshError `usage`, `file-unusable`
 */
export async function readEncryptionKeys(args: Args, terminal: Terminal): Promise<EncryptionKeys | undefined> {
  const recipients = getList(args, 'encrypt-to');
  const passphrase = await readPassphrase(args, terminal);
  if (passphrase === undefined) return recipients.length === 0 ? undefined : { recipients };
  if (recipients.length > 0) throw usageError('use --encrypt-to or --passphrase-file, not both');
  if (passphrase.length >= MIN_PASSPHRASE_LENGTH) return { passphrase };
  throw usageError(
    `the passphrase (first line of --passphrase-file) must have at least ${MIN_PASSPHRASE_LENGTH} characters`,
  );
}

/** Reads `--identity` and `--passphrase-file`. @throws MeshError `file-unusable` */
export async function readDecryptionKeys(args: Args, terminal: Terminal): Promise<DecryptionKeys> {
  const lines = (await readOptionFile(args, 'identity', terminal))?.map((line) => line.trim()) ?? [];
  const passphrase = await readPassphrase(args, terminal);
  const identities = lines.filter((line) => line !== '' && !line.startsWith('#'));
  return { identities, passphrase };
}

async function readPassphrase(args: Args, terminal: Terminal): Promise<string | undefined> {
  return (await readOptionFile(args, 'passphrase-file', terminal))?.[0];
}

/** The file may be a pipe, such as `<(pass show backup)`. */
async function readOptionFile(args: Args, option: string, terminal: Terminal): Promise<readonly string[] | undefined> {
  const path = getString(args, option);
  if (path === undefined) return undefined;
  const file = resolveArgPath(path, terminal);
  try {
    await using handle = await open(file);
    const bytes = Buffer.concat(await handle.createReadStream({ end: MAX_BYTES, autoClose: false }).toArray());
    if (bytes.length > MAX_BYTES) throw new RangeError('the file is larger than 64 KiB');
    // Always read as UTF-8, because another decoding would change the passphrase of existing backups.
    return new TextDecoder().decode(bytes).split(/\r?\n/);
  } catch (error) {
    throw new MeshError('file-unusable', { file, problem: errorMessage(error) }, { cause: error });
  }
}
