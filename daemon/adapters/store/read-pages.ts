interface PagedIterator<T> {
  nextv(size: number): Promise<T[]>;
  close(): Promise<void>;
}

const MAX_PAGE_ROWS = 256;

/**
 * Yields an iterator's rows in pages of doubling size, and closes it. Even a closed iterator holds native memory until
 * a full garbage collection, and V8 does not count that memory: its last page, and 64 bytes for each requested row.
 * `all()` requests 1 000 rows, however few there are.
 */
export async function* readPages<T>(iterator: PagedIterator<T>, firstRows: number): AsyncGenerator<T[]> {
  try {
    for (let size = firstRows; ; size = Math.min(2 * size, MAX_PAGE_ROWS)) {
      const rows = await iterator.nextv(size);
      if (rows.length === 0) return;
      yield rows;
    }
  } finally {
    await iterator.close();
  }
}
