import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { deriveRunBranch, parseRepositoryUrl } from '../../../../agents/runs/run-branch.ts';
import { RunTaskSchema } from '../../../../protocols/work/run.ts';

suite('policy / run branch', () => {
  const urls = { repositoryUrl: 'git@github.com:acme/api.git', githubUser: 'octocat' };
  const code = { taskId: 7, service: 'api', docsRepositoryUrl: 'https://github.com/acme/platform', ...urls };

  test('a task has one branch, whenever it is worked on', () => {
    const task = RunTaskSchema.parse({ kind: 'code', spec: code });
    assert.equal(deriveRunBranch(task, '2026-12-18T01:02:03Z'), 'feature/task-7-implementation');
  });

  test('documentation has a branch for each time it was wanted, named in UTC', () => {
    const task = RunTaskSchema.parse({ kind: 'docs', spec: { ...urls, sourceBranch: 'main' } });
    assert.equal(deriveRunBranch(task, '2026-12-18T02:02:03.500+01:00'), 'docs-generation-20261218-010203');
  });

  const cases = [
    ['git@github.com:acme/api.git', 'acme/api'],
    ['https://github.com/acme/api.git', 'acme/api'],
    ['https://github.com/acme/api/', 'acme/api'],
    ['ssh://git@git.example.org:2222/acme/api.git', 'acme/api'],
    ['http://127.0.0.1:8080/group/sub/api', 'group/sub/api'],
  ] as const;
  for (const [url, repository] of cases) {
    test(`repository of ${url}`, () => assert.equal(parseRepositoryUrl(url), repository));
  }

  const refused = [
    ['--upload-pack=x', 'repositoryUrl'],
    ['https://user:secret@github.com/acme/api', 'repositoryUrl'],
    ['file:///etc/passwd', 'repositoryUrl'],
    ['../outside', 'workingDirectory'],
    ['a/../../b', 'workingDirectory'],
    ['/etc', 'workingDirectory'],
    ['-x', 'sourceBranch'],
    ['a..b', 'sourceBranch'],
    ['a b', 'sourceBranch'],
    ['refs/heads/x.', 'sourceBranch'],
  ] as const;
  for (const [value, field] of refused) {
    test(`${field} ${value} is refused`, () => {
      const spec = { ...urls, sourceBranch: 'main', [field]: value };
      const parsed = RunTaskSchema.safeParse({ kind: 'docs', spec });
      assert.deepEqual(
        parsed.error?.issues.map(({ path }) => path.at(-1)),
        [field],
      );
    });
  }
});
