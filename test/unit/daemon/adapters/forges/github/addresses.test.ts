import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGitHubAddresses } from '../../../../../../daemon/adapters/forges/github/addresses.ts';

const CASES = {
  'https://api.github.com': 'https://github.com',
  'https://api.github.com/': 'https://github.com',
  'https://api.acme.ghe.com': 'https://acme.ghe.com',
  'https://git.example.org/api/v3': 'https://git.example.org',
  'https://git.example.org/api/v3/': 'https://git.example.org',
  'https://api.example.org/api/v3': 'https://api.example.org',
  'http://127.0.0.1:4010': 'http://127.0.0.1:4010',
  'https://example.org/forge/api/v3': 'https://example.org/forge',
} as const;
for (const [api, git] of Object.entries(CASES)) {
  test(`github / addresses / the API at ${api} belongs to the git server at ${git}`, () =>
    assert.equal(createGitHubAddresses(api).siteUrl, git));
}

test('github / addresses / pages and commit authors are on the configured server', () => {
  const own = createGitHubAddresses('https://git.example.org:8443/api/v3');
  assert.equal(own.repositoryUrl('acme/app'), 'https://git.example.org:8443/acme/app');
  assert.equal(
    own.pullRequestUrl({ repository: 'acme/app', number: 7 }),
    'https://git.example.org:8443/acme/app/pull/7',
  );
  assert.equal(own.commitEmail('ada'), 'ada@users.noreply.git.example.org');
  assert.equal(createGitHubAddresses('https://api.github.com').commitEmail('ada'), 'ada@users.noreply.github.com');
});
