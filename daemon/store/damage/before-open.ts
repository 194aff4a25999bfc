import { Level } from 'level';
import { MeshError } from '../../../protocols/errors.ts';
import { openFailure } from '../failures.ts';
import { surveyStore } from '../files/survey.ts';
import { describeDamage } from '../files/verify.ts';
import { readMark, writeMark } from './mark.ts';
import type { Scrubber } from './scrubber.ts';

/**
 * Looks at a store before LevelDB does, which deletes the table files that it does not know and skips damaged records
 * of its journal in silence. Returns the damage with which the store may be opened.
 * @throws MeshError `store-damaged` if opening would delete table files, `store-locked`
 */
export async function examineClosed(dir: string, scrubber: Scrubber): Promise<string | undefined> {
  const { journals, tables, lost } = await surveyStore(dir);
  const [found] = lost ? [lost] : await scrubber.round([...journals, ...tables]);
  const marked = await readMark(dir);
  if (found === undefined) return marked;
  // The files of a running node come and go.
  await assertClosed(dir);
  const problem = describeDamage(found);
  if (lost) throw new MeshError('store-damaged', { dir, problem }, { cause: new Error(problem) });
  if (marked === undefined) await writeMark(dir, problem);
  return marked ?? problem;
}

/** @throws MeshError `store-locked` */
export async function assertClosed(dir: string): Promise<void> {
  // With both options LevelDB takes the lock, and then gives up before it reads anything.
  const probe = new Level(dir, { createIfMissing: false, errorIfExists: true });
  const failure = await probe.open().catch((error: unknown) => openFailure(error, dir));
  if (failure?.code === 'store-locked') throw failure;
}
