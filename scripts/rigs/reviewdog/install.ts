import { join } from 'node:path';
import { type GoModule, goPrograms } from '../go-programs.ts';

const MODULE: GoModule = {
  folder: join(import.meta.dirname, 'programs'),
  about: 'reviewdog from its Go module: a few minutes on two processors',
};

/** Returns the program that tests start, built once per machine. */
export async function installReviewdog(): Promise<string> {
  return join(await goPrograms('reviewdog', MODULE), 'reviewdog');
}
