import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadSettingsWithProblems } from '../../../../../agents/context/settings/repository-settings.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import { createLinkedForge } from '../../../../fakes/linked-forge.ts';

test('general / repository settings / a symbolic link is followed, and a broken one is named', async () => {
  const load = (target: string) => {
    const files = { 'ci/review.yaml': 'reviews: {paths: "!private/**"}' };
    const forge = createLinkedForge({ files, links: { '.mindmesh.yaml': target } });
    return loadSettingsWithProblems({
      repository: 'acme/app',
      forge,
      reviewDefaults: NO_REVIEW_DEFAULTS,
      signal: new AbortController().signal,
    });
  };
  assert.deepEqual((await load('ci/review.yaml')).settings.reviews.paths, ['!private/**']);
  assert.match((await load('ci/gone.yaml')).problems.join(), /^\.mindmesh\.yaml .*link/);
});
