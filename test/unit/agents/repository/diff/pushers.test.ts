import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadPushers } from '../../../../../agents/repository/diff/pushers.ts';
import { findReviewExclusion } from '../../../../../agents/repository/diff/review-scope.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { readRepositorySettings } from '../../../../../protocols/repositories/read-repository-settings.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';

const { reviews } = readRepositorySettings('reviews: { authors: "!renovate" }').settings;
const CASES = [
  { name: 'the record of pushes decides, not the commits', recorded: ['ada'], named: ['Bot', 'bob'], found: ['ada'] },
  { name: 'the commits complete a partial record', cut: true, named: ['Bot', 'bob', 'Bot'], found: ['bob'] },
  { name: 'a webhook may be ahead of the record', action: 'synchronize', found: ['eve'] },
  { name: 'reopening is no push', action: 'reopened', found: [] },
  { name: 'they do not matter for a reviewed author', author: 'bob', recorded: ['ada'], found: [] },
];

for (const {
  name,
  author = 'renovate[bot]',
  recorded = [],
  cut = false,
  named = [],
  action = 'opened',
  found,
} of CASES) {
  test(`pushers / ${name}`, async () => {
    const forge = {
      pushers: async () => ({ items: recorded, cut }),
      commits: async () => ({ items: named.map((author) => ({ sha: '', message: '', author })), cut: false }),
    };
    const event = { ...pullRequestEvent(), type: `com.github.pull_request.${action}`, actor: 'eve' };
    const source = { forge, event, signal: new AbortController().signal };
    assert.deepEqual(await loadPushers(reviews, { repository: 'acme/shop', number: 1, author }, source), found);
  });
}

test('pushers / no author is excluded while the forge refuses to say who pushed', async () => {
  const refuse = () => Promise.reject(new MeshError('not-found', { what: 'pull request', id: '1' }));
  const pull = { repository: 'acme/shop', number: 1, author: 'renovate', draft: false, base: 'main', labels: [] };
  const source = { forge: { pushers: refuse, commits: refuse }, signal: new AbortController().signal };
  for (const settings of [reviews, { ...reviews, authors: ['ada'] }]) {
    assert.equal(findReviewExclusion(settings, pull)?.setting, 'reviews.authors');
    const pushers = await loadPushers(settings, pull, source);
    assert.equal(findReviewExclusion(settings, { ...pull, pushers }), undefined);
  }
});
