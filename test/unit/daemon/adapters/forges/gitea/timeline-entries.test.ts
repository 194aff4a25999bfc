import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { GiteaClient } from '../../../../../../daemon/adapters/forges/gitea/client.ts';
import { listTimelineEntries } from '../../../../../../daemon/adapters/forges/gitea/timeline-entries.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

/** `line`: a comment of a submitted review. `pending`: one of a review that only its author sees. */
type Runs = readonly (readonly ['visible' | 'line' | 'pending', number])[];

const REVIEW = { id: 1, state: 'COMMENT', body: '', commit_id: '', dismissed: false, html_url: '' };

/** Reads a timeline from a server with Gitea's default page sizes. */
async function read(t: TestContext, runs: Runs, { isPageOptional }: { readonly isPageOptional: boolean }) {
  const stored = runs.flatMap(([type, count]) => Array<string>(count).fill(type)).map((type, id) => ({ type, id }));
  const lines = stored.filter(({ type }) => type === 'line').length;
  const { url, asked } = await scriptedHttp(t, ({ path }) => {
    const { pathname, searchParams } = new URL(path, 'http://127.0.0.1');
    if (pathname.endsWith('/settings/api')) return { json: '{"max_response_items":50}' };
    if (pathname.endsWith('/reviews'))
      return lines === 0 ? { status: 404 } : { json: JSON.stringify([{ ...REVIEW, comments_count: lines }]) };
    const page = Number(searchParams.get('page') ?? (isPageOptional ? 0 : 1));
    const size = Math.min(Number(searchParams.get('limit') ?? 30), 50);
    const cut = page === 0 ? stored : stored.slice((page - 1) * size, page * size);
    const shown = cut.filter(({ type }) => type === 'visible');
    return { headers: { 'x-total-count': `${shown.length}` }, json: JSON.stringify(shown.length > 0 ? shown : null) };
  });
  const query = { ref: { repository: 'git.example.com/acme/app', number: 1 }, schema: z.object({ id: z.int() }) };
  const api = new GiteaClient({ url }, { version: '0.0.0' });
  const entries = await listTimelineEntries(api, query, t.signal);
  assert.deepEqual(
    entries,
    stored.flatMap(({ type, id }) => (type === 'visible' ? { id } : [])),
  );
  return asked.length;
}

const TIMELINES: Readonly<Record<string, Runs>> = {
  'no entries': [],
  'one entry': [['visible', 1]],
  '31 entries': [['visible', 31]],
  'exactly two pages': [['visible', 100]],
  'a short first page': [
    ['line', 3],
    ['visible', 60],
  ],
  'an empty first page': [
    ['line', 50],
    ['visible', 2],
  ],
  'eight pages of comments on lines': [
    ['visible', 2],
    ['line', 420],
    ['visible', 2],
  ],
  'pending comments before comments on lines': [
    ['pending', 99],
    ['line', 120],
    ['visible', 2],
  ],
  'many scattered hidden entries': Array.from({ length: 12 }, (_, i) => [i % 2 ? 'visible' : 'pending', 40]),
};

for (const [name, runs] of Object.entries(TIMELINES)) {
  test(`gitea timeline / is read whole with ${name}`, async (t) => {
    for (const isPageOptional of [true, false]) await read(t, runs, { isPageOptional });
  });
}

test('gitea timeline / takes one request before Gitea 1.26', async (t) => {
  assert.equal(
    await read(
      t,
      [
        ['pending', 500],
        ['visible', 200],
      ],
      { isPageOptional: true },
    ),
    1,
  );
});
