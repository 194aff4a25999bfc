import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RunRule, type RunTerms, resolveRunTerms } from '../../../../../agents/context/task/run-terms.ts';
import type { RunSource } from '../../../../../protocols/work/run.ts';

const rules: readonly RunRule[] = [
  { repository: 'acme/site', from: ['merges'], githubUser: 'ada', signIn: 'key', model: 'opus' },
  { repository: 'Acme/*', from: ['issues'], githubUser: 'bob', signIn: 'token' },
];
const SITE = 'https://git.example.org';
const CASES: readonly { id: string; repository: string; source: RunSource; terms?: RunTerms }[] = [
  {
    id: 'patterns ignore case, the address keeps it',
    repository: 'acme/API',
    source: 'issues',
    terms: { repositoryUrl: `${SITE}/acme/API.git`, githubUser: 'bob', model: undefined },
  },
  {
    id: 'a key opens the repository by SSH',
    repository: 'acme/site',
    source: 'merges',
    terms: { repositoryUrl: 'git@git.example.org:acme/site.git', githubUser: 'ada', model: 'opus' },
  },
  { id: 'only the first matching rule counts', repository: 'acme/site', source: 'issues' },
  { id: 'a rule holds for its sources alone', repository: 'acme/api', source: 'merges' },
  { id: 'a repository without a rule has no runs', repository: 'other/site', source: 'issues' },
];
for (const { id, repository, source, terms } of CASES) {
  test(`general / run terms / ${id}`, () => {
    assert.deepEqual(resolveRunTerms(repository, source, { rules, gitUrl: SITE }), terms);
  });
}
