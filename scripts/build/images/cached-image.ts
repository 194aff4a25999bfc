import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached, keepNewest } from '../../shared/cached.ts';
import { buildImage, type Image } from './build-image.ts';
import { makeRoot } from './gather-program.ts';

/** Number of cached archives of an image that changes often. Each takes about 300 MB. */
const KEPT = 2;

/**
 * Returns the docker archive of an image that is built once per machine.
 * @param inputs everything that determines the result of `fill`
 * @param fill puts files into the directory that becomes `/`
 * @param changing for an image whose inputs often change: its own kind in the cache, of which only the newest are kept
 * @returns the path of the archive
 */
export async function cachedImage(
  image: Omit<Image, 'root'>,
  inputs: readonly string[],
  fill: (root: string) => void | Promise<void>,
  changing?: string,
): Promise<string> {
  const folder = await cached(changing ?? 'image', [JSON.stringify(image), ...inputs], async (part) => {
    const root = join(part, 'root');
    mkdirSync(root);
    makeRoot(root);
    await fill(root);
    await buildImage({ ...image, root }, join(part, 'image.tar'));
    rmSync(root, { recursive: true });
  });
  if (changing !== undefined) keepNewest(changing, KEPT);
  return join(folder, 'image.tar');
}
