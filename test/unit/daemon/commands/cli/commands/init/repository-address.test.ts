import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRepositories } from '../../../../../../../daemon/commands/cli/commands/init/repository-address.ts';

const CASES = [
  ['acme/app', 'https://default.example', 'acme/app'],
  ['acme/app#7', 'https://default.example', 'acme/app'],
  ['git.example.com/acme/app.git', 'https://git.example.com', 'acme/app'],
  ['https://github.com/acme/app/pull/7/files#diff-1', 'https://github.com', 'acme/app'],
  ['https://github.com/acme/app/tree/main/src', 'https://github.com', 'acme/app'],
  ['https://git.example.com/acme/app/pulls/7', 'https://git.example.com', 'acme/app'],
  ['https://example.com/git/acme/app/issues/7?x=1', 'https://example.com/git', 'acme/app'],
  ['https://example.com/git/acme/app/src/branch/main/a.ts', 'https://example.com/git', 'acme/app'],
  ['https://example.com/git/acme/pulls', 'https://example.com/git', 'acme/pulls'],
  ['https://example.com/git/issues/7', 'https://example.com/git', 'issues/7'],
] as const;

for (const [text, siteUrl, name] of CASES)
  test(`cli / init / the repository in ${text}`, () =>
    assert.deepEqual(parseRepositories(text, 'https://default.example'), { siteUrl, repositories: [name] }));

test('cli / init / an address without a repository is refused', () => {
  for (const text of ['app', 'https://github.com/acme', 'ssh://git.example.com/acme/app'])
    assert.throws(() => parseRepositories(text, 'https://default.example'), { code: 'usage' }, text);
});
