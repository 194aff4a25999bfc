import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGiteaAddresses } from '../../../../../../daemon/adapters/forges/gitea/addresses.ts';
import { createGitHubAddresses } from '../../../../../../daemon/adapters/forges/github/addresses.ts';
import { joinPlatforms } from '../../../../../../daemon/node/forges/join-platforms.ts';
import { ADDRESSES } from '../../../../../fakes/platform.ts';

const GITEA = { name: 'Gitea', addresses: createGiteaAddresses('https://code.example.org:3000/git/') };
const { parseFileUrl } = joinPlatforms(
  { name: 'GitHub', addresses: ADDRESSES },
  new Map([['code.example.org', GITEA]]),
);

const ON_GITEA = 'code.example.org/acme/ops';
const FILES = {
  'https://github.com/acme/ops/blob/main/docs/a.md': ['acme/ops', 'main/docs/a.md', ''],
  'http://GitHub.com/acme/ops/tree/v1/a.md?plain=1#gr%C3%B6%C3%9Fe': ['acme/ops', 'v1/a.md', 'größe'],
  'https://github.com/acme/ops/raw/refs/heads/main/disk%20full.md#100%': ['acme/ops', 'main/disk full.md', ''],
  'https://code.example.org:3000/git/acme/ops/src/branch/main/a.md#b': [ON_GITEA, 'main/a.md', 'b'],
  'https://code.example.org:3000/git/acme/ops/raw/commit/c0ffee1/a.md': [ON_GITEA, 'c0ffee1/a.md', ''],
  'https://code.example.org:3000/git/acme/ops/src/main/a.md': [ON_GITEA, 'main/a.md', ''],
};
for (const [url, [repository, refAndPath, anchor]] of Object.entries(FILES)) {
  test(`forge / file URL / parses ${url}`, () =>
    assert.deepEqual(parseFileUrl(url), { repository, refAndPath, anchor }));
}

const OTHERS = [
  'see the wiki',
  'https://wiki.example.org/acme/ops/blob/main/a.md',
  'https://github.com.example.org/acme/ops/blob/main/a.md',
  'https://github.com@example.org/acme/ops/blob/main/a.md',
  'https://github.com/acme/ops/wiki/main/a.md',
  'https://github.com/acme/ops/blob/a.md',
  'https://github.com/acme/*/blob/main/a.md',
  'https://github.com/acme/ops/blob/main/docs%2F..%2Fprivate/a.md',
  'https://github.com/acme/ops/blob/main/.%2Fprivate/a.md',
  'https://github.com/acme/ops/blob/main//private/a.md',
  'https://github.com/acme/ops/blob/main/private%5Ca.md',
  'https://github.com/acme/ops/blob/main/a%0A.md',
  'https://github.com/acme/ops/blob/main/%E0.md',
  'https://code.example.org/git/acme/ops/src/branch/main/a.md',
  'https://code.example.org:3000/acme/ops/src/branch/main/a.md',
];
for (const url of OTHERS) test(`forge / file URL / rejects ${url}`, () => assert.equal(parseFileUrl(url), undefined));

test('forge / file URL / with GitHub Enterprise, a repository of the same name on github.com is another', () => {
  const own = createGitHubAddresses('https://git.example.org/api/v3');
  assert.equal(own.parseFileUrl('https://git.example.org/acme/ops/blob/main/a.md')?.repository, 'acme/ops');
  assert.equal(own.parseFileUrl('https://github.com/acme/ops/blob/main/a.md'), undefined);
});
