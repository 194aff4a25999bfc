import { join } from 'node:path';
import { cached } from '../cached.ts';
import { buildPrograms, type GoModule, readModule } from '../go-programs.ts';

const MODULE: GoModule = {
  folder: join(import.meta.dirname, 'programs'),
  about: 'reviewdog from its Go module: a few minutes on two processors',
  linkerFlags: [],
};

/** Returns the program that tests start, built once per machine. */
export async function installReviewdog(): Promise<string> {
  return join(await cached('reviewdog', readModule(MODULE.folder), (to) => buildPrograms(MODULE, to)), 'reviewdog');
}
