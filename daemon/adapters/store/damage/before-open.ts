import { Level } from 'level';
import { MeshError } from '#protocols/errors.ts';
import { toOpenError } from '../failures.ts';
import { surveyStore } from '../files/survey.ts';
import { describeDamage } from '../files/verify.ts';
import { readMark, writeMark } from './mark.ts';
import type { Scrubber } from './scrubber.ts';

/**
 * Inspects a store before LevelDB opens it, because LevelDB deletes unknown table files and silently skips damaged
 * journal records. Returns damage that does not prevent opening.
 * @throws MeshError `store-damaged` if opening would delete table files, `store-locked`
 */
export async function inspectClosedStore(dir: string, scrubber: Scrubber): Promise<string | undefined> {
  const { journals, tables, lost } = await surveyStore(dir);
  const [damage] = lost ? [lost] : await scrubber.round([...journals, ...tables]);
  const marked = await readMark(dir);
  if (damage === undefined) return marked;
  // A running node creates and deletes files, which looks like damage.
  await assertClosed(dir);
  const problem = describeDamage(damage);
  if (lost) throw new MeshError('store-damaged', { dir, problem }, { cause: new Error(problem) });
  if (marked === undefined) await writeMark(dir, problem);
  return marked ?? problem;
}

/** @throws MeshError `store-locked` */
export async function assertClosed(dir: string): Promise<void> {
  // With both options LevelDB takes the lock, and then fails before it reads anything.
  const probe = new Level(dir, { createIfMissing: false, errorIfExists: true });
  const failure = await probe.open().catch((error: unknown) => toOpenError(error, dir));
  if (failure?.code === 'store-locked') throw failure;
}
