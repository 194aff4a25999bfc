import * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { ListQuery } from '#roles/ports/node-tools.ts';
import { reportDiscarded } from '../runtime/garbage.ts';
import { isTooLarge, LARGE_RESPONSE_BYTES, SMALL_RESPONSE_BYTES } from './limited-client.ts';
import { FIRST_PAGE, type PageSize, planPage, shrinkPage } from './page-size.ts';

const PageSchema = z.object({
  metadata: z.object({ continue: z.string().optional() }),
  items: z.array(z.looseObject({ metadata: z.record(z.string(), z.unknown()) })),
});

export const MAX_OBJECTS = 2_000;
/** An object can be a megabyte, and the node may have little memory. */
export const MAX_KEPT_BYTES = 16 * 2 ** 20;
/** Objects that `keep` drops still cost time, here and in the API server. */
export const MAX_READ_BYTES = 64 * 2 ** 20;

/** A page is garbage as chunks, as their concatenation, as text and as objects. */
const COPIES_OF_PAGE = 4;

const TOO_LARGE = 'the objects are too large';

export interface PageRequest extends PageSize {
  readonly namespace: string;
  /** The token of the previous page. */
  readonly next: string | undefined;
}

interface PagedList {
  readonly namespaces: readonly string[];
  readonly keep: NonNullable<ListQuery['keep']>;
  readonly read: (request: PageRequest) => Promise<unknown>;
}

/** Passes what `keep` retains of each page to `add`. Throws at a limit, as it does for an error. */
export async function readPages(list: PagedList, add: (objects: readonly JsonObject[]) => void): Promise<void> {
  let [objects, keptBytes, readBytes, size] = [0, 0, 0, FIRST_PAGE];
  for (const namespace of list.namespaces) {
    let next: string | undefined;
    for (let hasMore = true; hasMore;) {
      if (objects >= MAX_OBJECTS) throw new Error('there are too many objects');
      if (keptBytes >= MAX_KEPT_BYTES || readBytes >= MAX_READ_BYTES) throw new Error(TOO_LARGE);
      const page = await readPage(list, { ...size, namespace, next });
      const bytes = page?.bytes ?? (size.isLarge ? LARGE_RESPONSE_BYTES : SMALL_RESPONSE_BYTES);
      readBytes += bytes;
      reportDiscarded(bytes * COPIES_OF_PAGE);
      if (page === undefined) {
        const smaller = shrinkPage(size);
        if (smaller === undefined) throw new Error(TOO_LARGE);
        size = smaller;
        continue;
      }
      add(page.kept);
      objects += page.kept.length;
      keptBytes += measure(page.kept);
      [next, hasMore] = [page.next, Boolean(page.next)];
      if (hasMore && page.count > 0) size = planPage(size, page, MAX_OBJECTS - objects);
    }
  }
}

/** Returns undefined if the response is too large. The whole objects do not outlive this call. */
async function readPage({ read, keep }: PagedList, request: PageRequest) {
  try {
    const { metadata, items } = PageSchema.parse(await read(request));
    const bytes = measure(items);
    const kept = items.map((item) => keep(item)).filter((item) => item !== undefined);
    return { kept, bytes, count: items.length, next: metadata.continue };
  } catch (error) {
    if (isTooLarge(error)) return undefined;
    throw error;
  }
}

/** Characters are close enough to bytes. */
function measure(objects: readonly JsonObject[]): number {
  return sumBy(objects, (object) => JSON.stringify(object).length);
}
