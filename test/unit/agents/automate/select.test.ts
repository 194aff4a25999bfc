import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectRepositories } from '../../../../agents/automate/campaigns/select.ts';
import { selectsRepository } from '../../../../roles/replica/queries/connected-repositories.ts';
import { generalOf } from '../../protocols/definitions/parsing.ts';

const NAMES = ['acme/shop', 'git.test/acme/shop', 'git.test/velo/API', 'git.test/velo/web'];
const tables = { get: () => undefined };
const listConnected = async (patterns: readonly string[]) => ({
  names: NAMES.filter((name) => selectsRepository(patterns, name, tables)),
  caveat: selectsRepository(patterns, 'git.test/velo/quiet', tables) ? 'omitted' : undefined,
});

for (const when of ['manual', '{ events: manual, repositories: "*" }']) {
  test(`generals run / takes short names, with ${when}`, async () => {
    const select = async (...typed: string[]) => {
      const { names, caveat } = await selectRepositories(generalOf(`when: ${when}`), typed, { tables, listConnected });
      return [...names, caveat].join(' ').trim();
    };
    assert.equal(await select('acme/shop'), 'acme/shop');
    assert.equal(await select('velo/api', 'web'), 'git.test/velo/API git.test/velo/web');
    assert.equal(await select('velo/*', '!api'), 'git.test/velo/web omitted');
    await assert.rejects(select('shop'), { code: 'repository-ambiguous' });
    await assert.rejects(select('velo/*', '!wbe'), /no connected repository matches !wbe/);
  });
}
