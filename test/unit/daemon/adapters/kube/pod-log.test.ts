import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PodLog } from '../../../../../daemon/adapters/kube/pod-log.ts';

const SIGNAL = new AbortController().signal;
/** Standard error and standard output are stamped separately: the third line is older than the second. */
const LINES = [
  '2026-01-31T10:00:00.9Z one',
  '2026-01-31T10:00:01.52Z two',
  '2026-01-31T10:00:01.5Z three',
  '2026-01-31T10:00:01.6Z four',
  '2026-01-31T10:00:02Z five',
];

/** Behaves like the API server: omits lines older than `sinceTime` and ends the connection after the given number of lines. */
function logOf(ends: number[]) {
  const lines = async function* ({ query }: { readonly query?: Readonly<Record<string, string>> }) {
    const since = query?.sinceTime?.replace('Z', '') ?? '';
    const end = ends.shift();
    yield* LINES.slice(0, end).filter((line) => line >= since);
  };
  return new PodLog('pod', { client: { lines } });
}

async function readAll(log: PodLog): Promise<string[]> {
  return Array.fromAsync(log.lines({ follow: true, signal: SIGNAL }));
}

const ALL = ['one\n', 'two\n', 'three\n', 'four\n', 'five\n'];

suite('kube / pod log', () => {
  test('reads lines whose times are out of order', async () => {
    assert.deepEqual(await readAll(logOf([LINES.length])), ALL);
  });

  for (const cut of [0, 1, 2, 3, 4, 5]) {
    test(`continues with the next line after a break behind ${cut} lines`, async () => {
      const log = logOf([cut, LINES.length]);
      assert.deepEqual([...(await readAll(log)), ...(await readAll(log))], ALL);
    });
  }
});
