import { basename, join } from 'node:path';
import { DEFAULT_DATA_DIR } from './config/sections/node.ts';
import { createFileAtomic } from './config/write-file.ts';

/** An organisation's directory keeps its template under the same name, and the template is committed. */
const PATTERNS = '/*\n!/template/\n!/template.json\n';

/** Keeps a node's keys out of git: its default data directory is often inside a checkout. */
export async function ignoreDataDir(dataDir: string): Promise<void> {
  if (basename(dataDir) === DEFAULT_DATA_DIR) await createFileAtomic(join(dataDir, '.gitignore'), PATTERNS);
}
