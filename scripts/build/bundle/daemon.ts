import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { OutputChunk } from 'rolldown';
import { PAGE_NAME } from '../../../daemon/web/dashboard/page-directory.ts';
import { billOfMaterials } from './bill-of-materials.ts';
import { bundle } from './bundle.ts';
import { bundlePage } from './page.ts';
import { COPIED_PACKAGES } from './sources.js';

const ROOT = join(import.meta.dirname, '../../..');

/** File name in the bundle's directory. */
export const BILL_OF_MATERIALS = 'mindmesh.cdx.json';

/** Bundles the daemon as released: for `npm run build`, end-to-end tests and benchmarks. */
export async function bundleDaemon(outdir: string): Promise<readonly OutputChunk[]> {
  const chunks = await bundle({
    root: ROOT,
    entry: join(ROOT, 'daemon/main.ts'),
    threads: ['daemon/node/reader-thread.ts'],
    outdir,
  });
  const page = await bundlePage(join(outdir, PAGE_NAME));
  const files = [
    ...chunks.flatMap(({ moduleIds }) => moduleIds),
    ...COPIED_PACKAGES.map((name) => `node_modules/${name}/`),
    ...page,
  ];
  await writeFile(join(outdir, BILL_OF_MATERIALS), billOfMaterials(files));
  return chunks;
}
