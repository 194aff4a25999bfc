import { open } from 'node:fs/promises';
import { MeshError, messageOf } from '../../../protocols/errors.ts';
import type { Lock, Unlock } from '../../backup/age.ts';
import { givenPath } from '../../config/paths.ts';
import { type Args, listOf, textOf, usageError } from '../args.ts';
import type { Terminal } from '../terminal.ts';

const MAX_BYTES = 64 * 1024;
/** Whoever has the file can try passphrases without end. */
const LEAST_PASSPHRASE = 12;

/** Reads `--encrypt-to` and `--passphrase-file`; undefined without both. @throws MeshError `usage`, `file-unusable` */
export async function lockOf(args: Args, terminal: Terminal): Promise<Lock | undefined> {
  const recipients = listOf(args, 'encrypt-to');
  const passphrase = await passphraseOf(args, terminal);
  if (passphrase === undefined) return recipients.length === 0 ? undefined : { recipients };
  if (recipients.length > 0) throw usageError('give --encrypt-to or --passphrase-file, not both');
  if (passphrase.length >= LEAST_PASSPHRASE) return { passphrase };
  throw usageError(`the first line of --passphrase-file needs at least ${LEAST_PASSPHRASE} characters`);
}

/** Reads `--identity` and `--passphrase-file`. @throws MeshError `file-unusable` */
export async function unlockOf(args: Args, terminal: Terminal): Promise<Unlock> {
  const lines = (await linesOf(args, 'identity', terminal))?.map((line) => line.trim()) ?? [];
  const passphrase = await passphraseOf(args, terminal);
  const identities = lines.filter((line) => line !== '' && !line.startsWith('#'));
  return { identities, ...(passphrase !== undefined && { passphrase }) };
}

async function passphraseOf(args: Args, terminal: Terminal): Promise<string | undefined> {
  return (await linesOf(args, 'passphrase-file', terminal))?.[0];
}

/** The file may be a pipe, as `<(pass show backup)` makes one. */
async function linesOf(args: Args, option: string, terminal: Terminal): Promise<readonly string[] | undefined> {
  const given = textOf(args, option);
  if (given === undefined) return undefined;
  const file = givenPath(given, terminal);
  try {
    await using handle = await open(file);
    const bytes = Buffer.concat(await handle.createReadStream({ end: MAX_BYTES, autoClose: false }).toArray());
    if (bytes.length > MAX_BYTES) throw new RangeError('it is larger than 64 KiB');
    // Unlike toString, this drops a byte order mark.
    return new TextDecoder().decode(bytes).split(/\r?\n/);
  } catch (error) {
    throw new MeshError('file-unusable', { file, problem: messageOf(error) }, { cause: error });
  }
}
