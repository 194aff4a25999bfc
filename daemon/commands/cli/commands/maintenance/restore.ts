import { resolve } from 'node:path';
import { getString } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createProgress } from '../../progress.ts';
import { readDecryptionKeys } from '../backup-keys.ts';
import { resolveNodePaths } from '../data-dir.ts';
import { restoreRendering } from './backup-view.ts';

/** Restores a backup into a data directory, without a daemon. */
export const run: CommandHandler = async (args, terminal) => {
  const name = getString(args, 'file') ?? '-';
  const file = name === '-' ? name : resolve(terminal.cwd, name);
  const paths = await resolveNodePaths(args, terminal);
  const unlock = await readDecryptionKeys(args, terminal);
  const { restoreBackup } = await import('../../../offline/restore.ts');
  const progress = createProgress(terminal, 'restore', 'records');
  try {
    const report = await restoreBackup({
      dataDir: paths.dataDir,
      paths,
      unlock,
      file,
      signal: terminal.interrupted(),
      onProgress: (done, { records }) => progress.update(done, records),
    });
    progress.end();
    await print(report, restoreRendering, args, terminal);
    return EXIT.ok;
  } finally {
    progress.end();
  }
};
