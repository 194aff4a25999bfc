import { type Args, isOn, usageError } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { progressOn } from '../../progress.ts';
import type { Terminal } from '../../terminal.ts';
import { type CheckView, checkRendering } from '../../views/check.ts';
import { dataPlaceOf } from '../data-dir.ts';

/**
 * Checks the whole store of a stopped node: every chain, every signature. With `--rebuild` it rebuilds every table if
 * the logs are sound; with `--repair` it replaces a damaged store. Ends with 1 if something is wrong.
 */
export const run: Verb = async (args, terminal) => {
  const place = await dataPlaceOf(args, terminal);
  if (isOn(args, 'repair')) {
    if (isOn(args, 'rebuild')) throw usageError('give --repair or --rebuild: a repaired store gets new tables anyway');
    const { repairDataDir } = await import('../../../offline/repair.ts');
    const report = await repairDataDir(place.dataDir, terminal.interrupted());
    return tell({ dataDir: place.dataDir, repaired: false, ...report }, args, terminal);
  }
  const { checkDataDir, rebuildDataDir } = await import('../../../offline/check.ts');
  const progress = progressOn(terminal, 'rebuild', 'records');
  const onProgress = (done: number, total: number) => progress.at(done, total);
  const checking = isOn(args, 'rebuild') ? rebuildDataDir({ ...place, onProgress }) : checkDataDir(place.dataDir);
  const report = await checking.finally(() => progress.end());
  return tell({ dataDir: place.dataDir, ...report }, args, terminal);
};

async function tell(view: CheckView, args: Args, terminal: Terminal): ReturnType<Verb> {
  await print(view, checkRendering, args, terminal);
  return view.problems.length === 0 ? EXIT.ok : EXIT.failed;
}
