import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeGenerated } from '../../scripts/generate/render/write-generated.ts';
import type { CaseName } from '../cases.ts';
import { type LatestReports, putResults, renderResults } from './render.ts';
import { renderFigures } from './render-figures.ts';

const ROOT = join(import.meta.dirname, '../..');
const KEPT_FILE = join(ROOT, 'bench/results.json');
const PAGES = {
  'docs/performance.md': (kept: LatestReports) => renderResults(kept, 'manual'),
  'bench/README.md': (kept: LatestReports) => renderResults(kept, 'details'),
  'README.md': renderFigures,
} as const;

/** Replaces the stored report of a case, and the results in the pages. */
export async function keepReport(name: CaseName, report: object): Promise<void> {
  const kept: LatestReports = { ...(await readKept()), [name]: report };
  await writeFile(KEPT_FILE, `${JSON.stringify(kept, null, 2)}\n`);
  await writePages();
}

/** Writes the stored reports into the pages. With `--check`, fails the process if a page differs from them. */
export async function writePages(): Promise<void> {
  const kept = await readKept();
  for (const [path, render] of Object.entries(PAGES))
    writeGenerated(path, putResults(await readFile(join(ROOT, path), 'utf8'), render(kept)));
}

export async function readKept(): Promise<LatestReports> {
  try {
    return JSON.parse(await readFile(KEPT_FILE, 'utf8')) as LatestReports;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return {};
    throw error;
  }
}
