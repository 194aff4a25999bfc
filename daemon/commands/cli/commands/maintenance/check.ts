import { type Args, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createProgress } from '../../progress.ts';
import type { Terminal } from '../../terminal.ts';
import { resolveNodePaths } from '../data-dir.ts';
import { checkRendering, type StoreCheckView } from './check-view.ts';

/**
 * Checks the whole store of a stopped node: every chain, every signature. With `--rebuild` it rebuilds every table if
 * the logs are intact; with `--repair` it replaces a damaged store. Exits with 1 if it finds a problem.
 */
export const run: CommandHandler = async (args, terminal) => {
  const paths = await resolveNodePaths(args, terminal);
  if (isOn(args, 'repair')) {
    if (isOn(args, 'rebuild'))
      throw usageError('use --repair or --rebuild, not both: --repair also rebuilds the tables');
    const { repairDataDir } = await import('../../../offline/repair.ts');
    const report = await repairDataDir(paths.dataDir, terminal.interrupted());
    return printReport({ dataDir: paths.dataDir, repaired: false, ...report }, args, terminal);
  }
  const { checkDataDir, rebuildDataDir } = await import('../../../offline/check.ts');
  const progress = createProgress(terminal, 'rebuild', 'records');
  const onProgress = (done: number, total: number) => progress.update(done, total);
  const checking = isOn(args, 'rebuild') ? rebuildDataDir({ ...paths, onProgress }) : checkDataDir(paths.dataDir);
  const report = await checking.finally(() => progress.end());
  return printReport({ dataDir: paths.dataDir, ...report }, args, terminal);
};

async function printReport(view: StoreCheckView, args: Args, terminal: Terminal): ReturnType<CommandHandler> {
  await print(view, checkRendering, args, terminal);
  return view.problems.length === 0 ? EXIT.ok : EXIT.failed;
}
