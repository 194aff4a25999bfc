import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../../../../../../daemon/commands/cli/cli.ts';
import type { Concern } from '../../../../../../../protocols/api/operator.ts';
import { globexWith } from '../../../../../roles/policy/orgs/policies.ts';
import { fakeTerminal } from '../../fake-terminal.ts';
import { temporaryFolder } from '../../operator-server.ts';

const GITEA = 'gitea: { url: "https://git.example", token: { env: TOKEN } }\n';
const WITH_GITHUB = `${GITEA}github: { token: { env: TOKEN } }`;
const WITH_PEERS = `${GITEA}mesh: { secret: { env: TOKEN } }`;

/** Runs a command for a stopped node that shares these repositories. */
async function call(t: TestContext, config: string, repositories: string, line: string) {
  const cwd = await temporaryFolder(t);
  await writeFile(join(cwd, 'mindmesh.yaml'), config);
  await writeFile(join(cwd, 'orgs.yaml'), globexWith(`share: [{ repositories: [${repositories}] }]`));
  const terminal = fakeTerminal({ cwd, env: { TOKEN: 'made-up-0123456789-0123456789-0123456789' } });
  assert.equal(await runCli([...line.split(' '), '-o', 'json'], terminal), 0, terminal.err());
  return JSON.parse(terminal.out());
}

async function listFixes(t: TestContext, config: string, repositories: string, line = 'policy test') {
  const { concerns = [] }: { concerns?: Concern[] } = await call(t, config, repositories, line);
  return concerns.map(({ fix }) => fix);
}

test('cli / repository names / a rule that can match nothing is named with its correction', async (t) => {
  const cases = {
    'acme/sdk-*': 'git.example/acme/sdk-*',
    'acme/**': 'git.example/acme/**',
    '"*/*"': 'git.example/*/*',
    '"https://git.example/acme/app"': 'git.example/acme/app',
    'gitea.example/acme/app': 'git.example/acme/app',
    'git.example/app': 'git.example/OWNER/app',
  };
  for (const [written, corrected] of Object.entries(cases))
    assert.deepEqual(await listFixes(t, GITEA, written), [`Write ${corrected}.`], written);
  assert.deepEqual(await listFixes(t, GITEA, 'acme/*', 'config validate'), ['Write git.example/acme/*.']);
});

test('cli / repository names / a rule that can match gets no warning', async (t) => {
  const patterns = '"*", "**/app", "*/acme/*", Git.Example/acme/*, git.example/**, "!acme/payroll"';
  assert.deepEqual(await listFixes(t, GITEA, patterns), []);
  for (const config of ['', WITH_GITHUB, WITH_PEERS]) assert.deepEqual(await listFixes(t, config, 'acme/*'), []);
});

test('cli / repository names / the configuration gets the same warning', async (t) => {
  const config = `${GITEA}routes: [{ match: { repository: acme/web }, generals: security }]
approvals:
  always: [eli, git.example/ada.l]
  autoMerge: [acme/*, git.example/acme/app, "https://git.example/acme/site", "*"]
`;
  assert.deepEqual(await listFixes(t, config, '"*"', 'config validate'), [
    'Write git.example/eli.',
    'Write git.example/acme/*.',
    'Write git.example/acme/web.',
  ]);
});

test('cli / repository names / policy explain decides about the repository that the name means', async (t) => {
  const cases = [
    [GITEA, 'acme/app', 'git.example/acme/app', false],
    [WITH_PEERS, 'acme/app', 'git.example/acme/app', false],
    [WITH_GITHUB, 'acme/app', 'acme/app', true],
    [WITH_GITHUB, 'https://git.example/acme/app', 'git.example/acme/app', false],
    [GITEA, 'https://github.com/acme/app/pull/7', 'acme/app', true],
  ] as const;
  for (const [config, typed, repository, allowed] of cases) {
    const line = `policy explain share --org globex --general security --repository ${typed}`;
    assert.partialDeepStrictEqual(await call(t, config, 'acme/*', line), { repository, allowed }, typed);
  }
});
