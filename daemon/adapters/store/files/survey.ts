import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readCurrent, readManifest } from './manifest.ts';
import { CURRENT, fileName, isJournal, isTableFile } from './names.ts';
import { asDamage, type FileDamage } from './verify.ts';

/** What LevelDB would find in a closed store. */
export interface StoreSurvey {
  /** The journals that LevelDB would replay, including a missing one. */
  readonly journals: readonly string[];
  readonly tables: readonly string[];
  /** Damage that forbids opening the store, because LevelDB would not know which table files to keep. */
  readonly lost?: FileDamage;
}

/** Reads CURRENT and the MANIFEST, and changes nothing. */
export async function surveyStore(dir: string): Promise<StoreSurvey> {
  const names = await readdir(dir);
  // Without these files the first start was interrupted, and there is no data to lose.
  if (!names.some((name) => name === CURRENT || isJournal(name) || isTableFile(name))) return EMPTY_SURVEY;
  let file = CURRENT;
  try {
    file = await readCurrent(join(dir, CURRENT));
    const { journal, tables } = await readManifest(join(dir, file));
    const oldest = fileName(journal, 'log');
    // A table file that the MANIFEST does not list is left over from a crash only if the journal is still there.
    const unlisted = names.includes(oldest) ? undefined : names.find((name) => isTableFile(name) && !tables.has(name));
    if (unlisted)
      return {
        ...EMPTY_SURVEY,
        lost: { file, problem: `the file is truncated or outdated and does not list ${unlisted}` },
      };
    const later = names.filter((name) => isJournal(name) && Number.parseInt(name, 10) > journal);
    return { journals: journal === 0 ? later : [oldest, ...later], tables: [...tables] };
  } catch (error) {
    return { ...EMPTY_SURVEY, lost: asDamage(file, error) };
  }
}

const EMPTY_SURVEY: StoreSurvey = { journals: [], tables: [] };
