import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { GitHubForge } from '../../../../../../daemon/adapters/forges/github/forge.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { githubClient } from '../../../../../support/emulated-github.ts';
import { type Asked, type ScriptedAnswer, scriptedHttp } from '../../../../../support/scripted-http.ts';

const SIGNAL = new AbortController().signal;
const at = { repository: 'acme/app', number: 7 };

async function forgeTo(t: TestContext, answer: (asked: Asked) => ScriptedAnswer) {
  const { url, asked } = await scriptedHttp(t, answer);
  return { forge: new GitHubForge({ github: githubClient(url, { token: new Secret('t', 'test') }) }), asked };
}

const commits = (count: number) =>
  JSON.stringify(Array.from({ length: count }, (_, i) => ({ sha: String(i), commit: { message: 'm' }, author: null })));
const pageOf = ({ path }: Asked) => Number(/[?&]page=(\d+)/.exec(path)?.[1]);

/** https://docs.github.com/rest/pulls/pulls#list-commits-on-a-pull-request: 250 at most. */
for (const { last, cut } of [
  { last: 49, cut: false },
  { last: 50, cut: true },
]) {
  test(`github / forge / the list of ${200 + last} commits of a pull request ${cut ? 'may be cut' : 'is complete'}`, async (t) => {
    const { forge } = await forgeTo(t, (asked) => ({ json: commits([0, 100, 100, last][pageOf(asked)] ?? 0) }));
    const listed = await forge.commits(at, SIGNAL);
    assert.deepEqual([listed.items.length, listed.cut], [200 + last, cut]);
  });
}

/** https://docs.github.com/rest/using-the-rest-api/using-pagination-in-the-rest-api#using-link-headers */
test('github / forge / continues after a partial page if GitHub names another', async (t) => {
  const { forge } = await forgeTo(t, (asked) => {
    const isFirst = pageOf(asked) === 1;
    return {
      json: commits(isFirst ? 99 : 3),
      ...(isFirst && { headers: { link: '<https://x.test/?page=2>; rel="next"' } }),
    };
  });
  assert.equal((await forge.commits(at, SIGNAL)).items.length, 102);
});

/** https://docs.github.com/rest/pulls/pulls#get-a-pull-request */
test('github / forge / a pull request is locked if it or its archived repository does not accept comments', async (t) => {
  const side = { ref: 'main', sha: 'a'.repeat(40) };
  const thread = { number: 7, title: 'A', body: null, state: 'open', user: null, labels: [], html_url: 'x' };
  for (const { locked, archived, is } of [
    { locked: false, archived: false, is: false },
    { locked: true, archived: false, is: true },
    { locked: false, archived: true, is: true },
  ]) {
    const base = { ...side, repo: { full_name: 'acme/app', archived } };
    const { forge } = await forgeTo(t, () => ({ json: JSON.stringify({ ...thread, locked, base, head: side }) }));
    assert.equal((await forge.pullRequest(at, SIGNAL)).locked, is);
  }
});

/** https://docs.github.com/rest/collaborators/collaborators#get-repository-permissions-for-a-user */
test('github / forge / reads the permission of a user in a repository', async (t) => {
  const { forge, asked } = await forgeTo(t, ({ path }) =>
    path.includes('/octocat/') ? { json: '{"permission":"write","role_name":"maintain"}' } : { status: 404 },
  );
  const permission = (login: string) => forge.permission({ repository: at.repository, login }, SIGNAL);
  assert.equal(await permission('octocat'), 'write');
  assert.equal(await permission('nobody'), undefined, 'no such account, or a repository that we cannot see');
  assert.equal(asked[0]?.path, '/repos/acme/app/collaborators/octocat/permission');
});
