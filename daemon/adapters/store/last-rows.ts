import type { ByteSublevel, ReadOptions } from './tables.ts';
import { parseSegmentRowKey } from './tables.ts';

/** Returns the last row of every log. The cost grows with the number of logs, not of rows. */
export async function readLastRows(
  sublevel: ByteSublevel,
  options: ReadOptions = {},
): Promise<readonly (readonly [key: string, value: Buffer])[]> {
  const rows: (readonly [string, Buffer])[] = [];
  const iterator = sublevel.iterator({ reverse: true, ...options });
  try {
    for (let row = await iterator.next(); row; row = await iterator.next()) {
      rows.push(row);
      // All rows of a log sort after its name, so the next row backwards from the name belongs to the previous log.
      iterator.seek(parseSegmentRowKey(row[0]).log);
    }
  } finally {
    await iterator.close();
  }
  return rows;
}
