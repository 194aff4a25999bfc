import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import type { InlineConfig, Rollup } from 'vite';

const ROOT = resolve(import.meta.dirname, '../../..');

/** Vite configuration of the dashboard, for building and for serving. */
export const PAGE_CONFIG: InlineConfig = {
  root: join(ROOT, 'daemon/web/dashboard/page'),
  base: '/ui/',
  configFile: false,
  logLevel: 'warn',
  cacheDir: join(ROOT, 'node_modules/.cache/vite'),
};

/**
 * Builds the dashboard into a directory, with precompressed copies, because the node serves the files as they are.
 * @returns the paths of the sources, with those of packages
 */
export async function bundlePage(outDir: string): Promise<readonly string[]> {
  // Imported lazily, because starting a node needs no bundler.
  const { build } = await import('vite');
  const built = await build({
    ...PAGE_CONFIG,
    // A reverse proxy may serve the page below a path.
    base: './',
    build: { outDir, emptyOutDir: true, target: 'baseline-widely-available' },
  });
  const sources = [built]
    .flat()
    .flatMap((result) => ('output' in result ? result.output : []))
    .flatMap(sourcesOf);
  // Vite only warns, and replaces the module with one that fails in the browser.
  if (sources.some((id) => id.includes('vite-browser-external')))
    throw new Error('the dashboard imports a module of Node: see the warning above');
  const assets = join(outDir, 'assets');
  for (const name of readdirSync(assets)) {
    writeFileSync(join(assets, `${name}.br`), brotliCompressSync(readFileSync(join(assets, name))));
  }
  return sources;
}

function sourcesOf(part: Rollup.OutputChunk | Rollup.OutputAsset): readonly string[] {
  return part.type === 'chunk' ? part.moduleIds : [];
}
