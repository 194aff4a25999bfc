import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { forgeSuite } from '../../contract/forge/forge.suite.ts';
import { startGiteaLab } from '../../support/gitea/lab.ts';

const lab = await startGiteaLab();
after(() => lab.stop());

// forge-paged.test.ts has the proposals.
forgeSuite('Gitea', lab, { withProposals: false });

test('Gitea / reports why a repository can have no proposal', async () => {
  const alice = lab.as('alice');
  for (const [name, change, expected] of [
    ['empty', {}, 'empty'],
    ['plain', {}, undefined],
    ['archived', { archived: true }, 'archived'],
    ['disabled', { has_issues: false }, 'no-issues'],
  ] as const) {
    await alice.request('POST /user/repos', { name, auto_init: name !== 'empty' });
    await alice.request(`PATCH /repos/alice/${name}`, change);
    const repository = lab.repository.replace(/[^/]+\/[^/]+$/, `alice/${name}`);
    assert.equal(await lab.forge.limitation?.({ repository }, new AbortController().signal), expected, name);
  }
});
