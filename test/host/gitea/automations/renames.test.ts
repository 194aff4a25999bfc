import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FILES } from '../../../e2e/issue-story.ts';
import { followExamples, isDeveloper, readExample } from './model.ts';
import { type Item, openTeam, SLOW } from './team.ts';

/** The first name of each repository, and the repository and base of its draft. */
const DRAFTS = {
  branch: ['acme/branch', 'trunk'],
  busy: ['acme/busy', 'trunk'],
  old: ['acme/new', 'main'],
  sold: ['globex/sold', 'main'],
} as const;
/** Only this repository has it. */
const BUSY_VERSION = 'v20.8.0';

const files = (name: string) => ({ ...FILES, '.nvmrc': `${name === 'busy' ? BUSY_VERSION : 'v20.9.0'}\n` });
let renamedDuringBuild: Promise<unknown> | undefined;
const team = await openTeam(
  Object.fromEntries(Object.keys(DRAFTS).map((name) => [name, files(name)])),
  async (asked) => {
    if (isDeveloper(asked) && asked.text.includes(BUSY_VERSION)) {
      renamedDuringBuild ??= renameBranch('busy');
      await renamedDuringBuild;
    }
    return followExamples(asked);
  },
);
const { home, alice } = team;

function renameBranch(name: string): Promise<unknown> {
  return alice.request(`PATCH /repos/acme/${name}/branches/main`, { name: 'trunk' });
}

async function awaitTable(id: string, state: string) {
  const table = await team.awaitCampaign(id);
  const states = table.rows.map((row) => row.state);
  assert.deepEqual(
    states,
    Object.keys(DRAFTS).map(() => state),
    JSON.stringify(table.rows, null, 1),
  );
  return table;
}

test(
  'gitea / renames / briefs become drafts under the current names of their repository and branch',
  SLOW,
  async () => {
    await home.run();
    home.write('generals/upgrade.md', readExample('upgrade'));
    await home.type('mindmesh apply generals');
    const { eventId } = await home.json<{ eventId: string }>('mindmesh generals run upgrade');
    const { approvalCode } = await awaitTable(eventId, 'waiting-for-approval');

    await renameBranch('branch');
    await alice.request('PATCH /repos/acme/old', { name: 'new' });
    await alice.request('POST /orgs', { username: 'globex' });
    await alice.request('POST /repos/acme/sold/transfer', { new_owner: 'globex' });
    await home.type(`mindmesh approvals approve ${eventId} ${approvalCode}`);

    await awaitTable(eventId, 'draft');
    for (const [repository, base] of Object.values(DRAFTS)) {
      const pulls = await alice.request<Item[]>(`GET /repos/${repository}/pulls?state=all`);
      assert.deepEqual(
        pulls.map((pull) => pull.base?.ref),
        [base],
        repository,
      );
    }
    assert.ok(renamedDuringBuild);
  },
);
