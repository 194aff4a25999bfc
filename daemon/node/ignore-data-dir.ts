import { basename, join } from 'node:path';
import { DEFAULT_DATA_DIR } from '../config/sections/node.ts';
import { createFileAtomic } from '../config/write-file.ts';

/** The folder of an organisation keeps its template under the same name, and commits that. */
const PATTERNS = '/*\n!/template/\n!/template.json\n';

/** Keeps a node's keys out of git: its default data directory is often inside a checkout. */
export async function ignoreDataDir(dataDir: string): Promise<void> {
  if (basename(dataDir) === DEFAULT_DATA_DIR) await createFileAtomic(join(dataDir, '.gitignore'), PATTERNS);
}
