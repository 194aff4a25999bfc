import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseForgeHost,
  parseRepositoryName,
  toForgeHost,
} from '../../../../protocols/repositories/repository-name.ts';

test('repository name / the host of any address is recognised again', () => {
  for (const [url, host] of [
    ['https://Git.Example.com./forge/', 'git.example.com'],
    ['http://gitea:3000', 'gitea.local'],
    ['http://127.0.0.1:3000', '127.0.0.1'],
    ['http://[::1]:3000', '--1.local'],
  ] as const) {
    assert.deepEqual(parseRepositoryName(`${toForgeHost(url)}/a.b/c.js`), { host, owner: 'a.b', name: 'c.js' });
  }
});

test('repository name / subjects of GitHub have no host', () => {
  for (const subject of ['acme/a.js#7', 'acme/app/dependabot/3', 'acme.example/shop@refs/heads/a', 'https://a.b/c/d'])
    assert.equal(parseForgeHost(subject), undefined, subject);
});
