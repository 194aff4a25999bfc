import { resolve } from 'node:path';
import { type BackupHeader, BackupHeaderSchema, readBackup } from '#protocols/backup.ts';
import { MeshError } from '#protocols/errors.ts';
import { createEncrypter } from '../../../../adapters/backup/age.ts';
import { assertNew, type BackupFileInfo, sendBackup, writeBackup } from '../../../../adapters/backup/backup-file.ts';
import { type Args, getString, isOn, usageError } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createProgress, type Progress } from '../../progress.ts';
import type { Terminal } from '../../terminal.ts';
import { readEncryptionKeys } from '../backup-keys.ts';
import { backupRendering } from './backup-view.ts';

const STDOUT = '-';

/** Writes a backup of the running daemon to a file. */
export const run: CommandHandler = async (args, terminal) => {
  const name = getString(args, 'file') ?? STDOUT;
  const file = name === STDOUT ? STDOUT : resolve(terminal.cwd, name);
  await assertWritable(file, isOn(args, 'force'), terminal);
  const keys = await readEncryptionKeys(args, terminal);
  const encrypt = keys && (await createEncrypter(keys));
  const client = await createClient(args, terminal);
  const signal = terminal.interrupted();
  const progress = createProgress(terminal, 'backup', 'records');
  const seen = { header: undefined as BackupHeader | undefined };
  try {
    const chunks = verifyChunks(await client.backup(isOn(args, 'with-keys'), signal), file, seen, progress);
    const options = { signal, encrypt };
    const written = file === STDOUT ? await sendBackup(chunks, options) : await writeBackup(file, chunks, options);
    progress.end();
    if (seen.header)
      await printSummary(file, seen.header, { ...written, encrypted: keys !== undefined }, args, terminal);
    return EXIT.ok;
  } catch (error) {
    progress.end();
    throw signal.aborted ? new MeshError('interrupted', { what: 'the backup' }, { cause: error }) : error;
  }
};

async function assertWritable(file: string, force: boolean, { stdout }: Terminal): Promise<void> {
  if (file !== STDOUT && !force) await assertNew(file);
  if (file === STDOUT && stdout.isTTY)
    throw usageError('a backup is binary data: specify a file, or redirect standard output');
}

/** Validates the bytes as they pass, so a truncated or altered backup is never renamed to the target file. */
async function* verifyChunks(
  chunks: AsyncIterable<Uint8Array>,
  file: string,
  seen: { header: BackupHeader | undefined },
  progress: Progress,
): AsyncGenerator<Uint8Array> {
  let done = 0;
  for await (const { type, header, parts, raw } of readBackup(chunks, file)) {
    if (type === 'backup') seen.header = BackupHeaderSchema.parse(header);
    // The first two parts of a batch are its head.
    if (type === 'batch') done += parts.length - 2;
    progress.update(done, seen.header?.records ?? 0);
    yield raw;
  }
}

async function printSummary(
  file: string,
  header: BackupHeader,
  written: BackupFileInfo & { readonly encrypted: boolean },
  args: Args,
  terminal: Terminal,
): Promise<void> {
  const { type: _type, format: _format, ...summary } = header;
  // If the backup itself goes to standard output, its description must not.
  const output = file === STDOUT ? { ...terminal, stdout: terminal.stderr } : terminal;
  await print({ file, ...summary, ...written }, backupRendering, args, output);
}
