import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Name of the directory with the built page in dist/. */
export const PAGE_NAME = 'dashboard';

/** Returns the directory with the built page. Nodes that run from the sources share the one in dist/. */
export function findPageDirectory(): string {
  const bundled = join(import.meta.dirname, '../../..', PAGE_NAME);
  return existsSync(bundled) ? bundled : join(import.meta.dirname, '../../../dist', PAGE_NAME);
}
