import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IndexedCodeSearch } from '../../../../../agents/runtime/tools/code-search.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { IndexedFile, Retrieval } from '../../../../../roles/ports/code/retrieval.ts';
import { manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';

const REPOSITORY = { repository: 'acme/app', branch: 'main', isReadable: (path: string) => !path.startsWith('keys/') };
const MINUTE = 60_000;

/** An index that finds paths which contain the query, among files that the test provides. */
function searching() {
  const runtime = manualRuntime();
  const readings: PromiseWithResolvers<readonly IndexedFile[]>[] = [];
  const indexes = new Map<string, readonly string[]>();
  const retrieval: Retrieval = {
    has: (of) => indexes.has(of),
    update: async (of, files) => {
      indexes.set(
        of,
        files.map(({ path }) => path),
      );
      return { read: files.length, kept: 0, leftOut: [] };
    },
    search: async (of, query) =>
      (indexes.get(of) ?? []).filter((path) => path.includes(query)).map((path) => ({ path, snippets: [] })),
  };
  const files = () => {
    const reading = Promise.withResolvers<readonly IndexedFile[]>();
    readings.push(reading);
    return reading.promise;
  };
  const search = new IndexedCodeSearch({ sources: { files }, retrieval, runtime });
  const { signal } = new AbortController();
  const ask = async (query: string) => {
    const found = await search.search(REPOSITORY, { query, limit: 5 }, signal);
    return 'refusal' in found ? found.refusal : found.map(({ path }) => path);
  };
  const reads = (...paths: string[]) => {
    readings.at(-1)?.resolve(paths.map((path) => ({ path, hash: path, read: async () => path })));
    return settled();
  };
  const fails = (problem: string) => {
    readings.at(-1)?.reject(new MeshError('git-failed', { what: 'fetch', problem }));
    return settled();
  };
  return { runtime, readings, indexes, ask, reads, fails };
}

test('general / code search / the first questions share one index, and later ones update it', async () => {
  const { runtime, readings, ask, reads } = searching();
  const both = Promise.all([ask('a'), ask('b')]);
  await reads('a.ts', 'b.ts');
  assert.deepEqual(await both, [['a.ts'], ['b.ts']]);
  await runtime.advance(4 * MINUTE);
  assert.deepEqual(await ask('a'), ['a.ts']);
  assert.equal(readings.length, 1);
  await runtime.advance(2 * MINUTE);
  const later = ask('a');
  await reads('new-a.ts');
  assert.deepEqual(await later, ['new-a.ts']);
});

test('general / code search / an excluded file is not indexed', async () => {
  const { indexes, ask, reads } = searching();
  const found = ask('a');
  await reads('a.ts', 'keys/a.pem');
  await found;
  assert.deepEqual(indexes.get('acme/app'), ['a.ts']);
});

test('general / code search / a search does not wait long for a large repository, and works once it is indexed', async () => {
  const { runtime, readings, ask, reads } = searching();
  const first = ask('a');
  await runtime.advance(20_000);
  assert.match(String(await first), /still being indexed/);
  await reads('a.ts');
  assert.deepEqual(await ask('a'), ['a.ts']);
  assert.equal(readings.length, 1);
});

test('general / code search / a repository that cannot be read is reported, and retried only after a pause', async () => {
  const { runtime, readings, ask, reads, fails } = searching();
  const first = ask('a');
  await fails('no such repository');
  assert.match(String(await first), /cannot be searched here: .*no such repository/);
  await ask('a');
  assert.equal(readings.length, 1);
  await runtime.advance(MINUTE);
  const again = ask('a');
  await reads('a.ts');
  assert.deepEqual(await again, ['a.ts']);
});

test('general / code search / the old index is searched while a repository cannot be read', async () => {
  const { runtime, ask, reads, fails } = searching();
  const first = ask('a');
  await reads('a.ts');
  await first;
  await runtime.advance(6 * MINUTE);
  const later = ask('a');
  await fails('the forge is away');
  assert.deepEqual(await later, ['a.ts']);
});

test('general / code search / an evicted index is rebuilt at once', async () => {
  const { indexes, readings, ask, reads } = searching();
  const first = ask('a');
  await reads('a.ts');
  await first;
  indexes.clear();
  const again = ask('a');
  await reads('a.ts');
  assert.deepEqual(await again, ['a.ts']);
  assert.equal(readings.length, 2);
});

test('general / code search / an index that is evicted before its first search asks for a retry', async (t) => {
  const { indexes, ask, reads } = searching();
  t.mock.method(indexes, 'set', () => indexes, { times: 1 });
  const first = ask('a');
  await reads('a.ts');
  assert.match(String(await first), /retry later/);
  const again = ask('a');
  await reads('a.ts');
  assert.deepEqual(await again, ['a.ts']);
});
