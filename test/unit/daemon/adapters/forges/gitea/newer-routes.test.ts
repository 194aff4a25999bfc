import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { GiteaClient } from '../../../../../../daemon/adapters/forges/gitea/client.ts';
import { resolveThread } from '../../../../../../daemon/adapters/forges/gitea/effects/review-thread.ts';
import { ReviewWriter } from '../../../../../../daemon/adapters/forges/gitea/effects/review-writer.ts';
import { withField } from '../../../../../../daemon/adapters/forges/gitea/marker-fields.ts';
import { toExactAdapter } from '../../../../../../daemon/adapters/forges/shared/effects/exact.ts';
import { withMarker } from '../../../../../../protocols/effects/marker.ts';
import { MARKER } from '../../../../../contract/exact.suite.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

// Routes that the Gitea of the host tests does not have.

const PULL = { repository: 'git.example.com/acme/app', number: 1 };
const TIME = '2026-01-01T00:00:00Z';
const TEXT = {
  user: { id: 1, login: 'bot' },
  body: withField(withMarker('Hm.', MARKER), 'attempt', 'a1'),
  html_url: '',
};
const REVIEW = { ...TEXT, id: 5, state: 'COMMENT', commit_id: '', dismissed: false, comments_count: 1 };
const PLACE = { pull_request_review_id: 5, path: 'a.ts', position: 1, original_position: 0 };
const COMMENT = { ...TEXT, ...PLACE, id: 9, created_at: TIME, updated_at: TIME };

/** Serves one review with one comment. */
async function connect(t: TestContext, statusOfPost = 204) {
  const { url, asked } = await scriptedHttp(t, ({ method, path }) => {
    if (method !== 'GET') return { status: method === 'POST' ? statusOfPost : 204 };
    if (path.endsWith('/settings/api')) return { json: '{"max_response_items":50}' };
    return { json: JSON.stringify([path.endsWith('/comments') ? COMMENT : REVIEW]) };
  });
  const listWrites = () =>
    asked.flatMap(({ method, path }) => (method === 'GET' ? [] : `${method} ${path.split('/acme/app')[1]}`));
  return { api: new GiteaClient({ url }, { version: '0.0.0' }), listWrites };
}

test('gitea threads / a resolved remark is edited, and its thread is resolved where the server can', async (t) => {
  for (const status of [204, 403, 404, 405]) {
    const { api, listWrites } = await connect(t, status);
    const { outcome } = await toExactAdapter(resolveThread, api).create(PULL, MARKER, { thread: '9' }, t.signal);
    assert.deepEqual(
      [outcome, ...listWrites()],
      ['created', 'PATCH /issues/comments/9', 'POST /pulls/comments/9/resolve'],
    );
  }
});

test('gitea reviews / the comment of a duplicate is also deleted by Forgejo’s route', async (t) => {
  const { api, listWrites } = await connect(t);
  await new ReviewWriter({}, { api, self: async () => 'bot' }).remove(PULL, '5', t.signal);
  assert.deepEqual(listWrites(), [
    'DELETE /pulls/1/reviews/5/comments/9',
    'DELETE /issues/comments/9',
    'DELETE /pulls/1/reviews/5',
  ]);
});
