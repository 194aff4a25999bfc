import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { BubblewrapSandbox } from '../../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import { toForgeHost } from '../../../protocols/repositories/repository-name.ts';
import type { Forge } from '../../../roles/ports/forge/forge.ts';
import { Checkout } from '../../support/checkout.ts';
import { connectNode } from '../../support/forge-lab.ts';
import { startGitServer } from '../../support/git-server.ts';
import { startGitea } from '../../support/gitea/server.ts';
import { LFS_ATTRIBUTES, toLfsObject, toLfsPointer } from '../../support/lfs.ts';
import { never } from '../build-world.ts';

const gitea = await startGitea('[server]\nLFS_START_SERVER = true\n');
const dir = await mkdtemp(join(tmpdir(), 'mindmesh-origin-'));
const elsewhere = await startGitServer(dir);
const elsewhereUrl = elsewhere.url.replace('127.0.0.1', 'localhost');
after(async () => {
  await Promise.all([gitea.stop(), elsewhere.close()]);
  await rm(dir, { recursive: true });
  assert.deepEqual(elsewhere.credentials, [], 'another host was contacted');
});
const bot = await gitea.addAccount('bot');
for (const username of ['acme', 'other']) await bot.request('POST /orgs', { username });
const authorization = `Basic ${btoa(`${bot.login}:${bot.token}`)}`;

const sections = `github: {baseUrl: "${gitea.url}/no-github"}\ngitea: {url: "${gitea.url}", token: {env: TOKEN}}`;
const FORGE: Pick<Forge, 'isPrivate' | 'permission'> = (await connectNode(dir, sections, bot.token)).forge;
for (const login of ['ada', 'bob', 'carol']) await gitea.addAccount(login);

async function publish(checkout: Checkout, repository: string, visibility: 'public' | 'private'): Promise<void> {
  const [owner, name] = repository.split('/');
  await bot.request(`POST /orgs/${owner}/repos`, { name, private: visibility === 'private', default_branch: 'main' });
  const push = ['-c', `http.extraHeader=Authorization: ${authorization}`, 'push', '--quiet'];
  checkout.git([...push, `${gitea.url}/${repository}.git`, 'refs/heads/*', 'refs/tags/*']);
}

/** Returns the sha of a new repository whose only file has its name. */
async function publishLibrary(repository: string, visibility: 'public' | 'private'): Promise<string> {
  using library = new Checkout();
  const sha = library.commit({ name: `${repository}\n` });
  await publish(library, repository, visibility);
  return sha;
}

function addSubmodule(checkout: Checkout, path: string, url: string, sha: string): void {
  for (const [key, value] of Object.entries({ path, url }))
    checkout.git(['config', '--file', '.gitmodules', `submodule.${path}.${key}`, value]);
  checkout.git(['update-index', '--add', '--cacheinfo', `160000,${sha},${path}`, '.gitmodules']);
  checkout.git(['commit', '--quiet', '--message', `Add ${path}`]);
}

async function run(repository: string, base: string, script: string, forge = FORGE, approver: string | null = 'ada') {
  const credentials = async () => ({ username: bot.login, password: bot.token });
  const workspaces = new GitWorkspaces(
    { dir: join(dir, 'workspaces'), siteUrlOf: () => gitea.url },
    { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials, privateAccess: { forge, credentials } },
  );
  const spec = {
    key: repository,
    repository: `${toForgeHost(gitea.url)}/${repository}`,
    base,
    approver: approver ?? undefined,
  };
  const workspace = await workspaces.open(spec, never);
  const { output, notes = [] } = await workspace.run({ argv: ['sh', '-ec', script] }, never);
  await workspace.close();
  return { output, notes: notes.map((note) => note.replace(/ or has no commit \w+/, '')) };
}

test('host / gitea / a private submodule is fetched only for a private repository of its owner whose default branch has it, if the approver may read it', async () => {
  using app = new Checkout();
  const open = await publishLibrary('other/open', 'public');
  addSubmodule(app, 'open', '../../other/open.git', open);
  addSubmodule(app, 'own', `${gitea.url}/acme/own.git`, await publishLibrary('acme/own', 'private'));
  addSubmodule(app, 'foreign', 'git@127.0.0.1:other/foreign', await publishLibrary('other/foreign', 'private'));
  addSubmodule(app, 'far', `${elsewhereUrl}/other/open.git`, open);
  app.git(['switch', '--quiet', '--create', 'feature']);
  addSubmodule(app, 'payroll', '../payroll', await publishLibrary('acme/payroll', 'private'));
  await publish(app, 'acme/private-app', 'private');
  await publish(app, 'acme/public-app', 'public');
  await bot.request('PUT /repos/acme/own/collaborators/ada', { permission: 'read' });
  await bot.request('PUT /repos/acme/private-app/collaborators/bob', { permission: 'write' });

  assert.deepEqual(await run('acme/private-app', 'feature', 'cat */name'), {
    output: 'other/open\nacme/own\n',
    notes: [
      `The submodule far was skipped: it is not hosted on ${new URL(gitea.url).host}. Mirror it there, and update .gitmodules.`,
      'The submodule foreign was skipped: other/foreign is not public. Private submodules are fetched only if they belong to acme.',
      'The submodule payroll was skipped: acme/payroll is not public. To allow a private submodule, add it to .gitmodules on the default branch.',
    ],
  });
  const { output, notes } = await run('acme/public-app', 'main', 'cat */name');
  assert.equal(output, 'other/open\n');
  assert.match(notes.at(-1) ?? '', /^The submodule own was skipped: .* only for private repositories\.$/);
  assert.equal(
    (await run('acme/private-app', 'main', 'cat */name', { permission: FORGE.permission.bind(FORGE) })).output,
    'other/open\n',
    'unknown visibility',
  );
  for (const approver of ['bob', 'unknown', null]) {
    const denied = await run('acme/private-app', 'main', 'cat */name', FORGE, approver);
    assert.equal(denied.output, 'other/open\n');
    assert.match(denied.notes.at(-1) ?? '', approver ? /does not confirm that \w+ may read it/ : /a person approved/);
  }
});

test('host / gitea / a submodule that only its private organisation hides is fetched only for those who can see it', async () => {
  await bot.request('POST /orgs', { username: 'closed', visibility: 'private' });
  using app = new Checkout();
  app.commit({ 'README.md': '' });
  addSubmodule(app, 'lib', '../lib.git', await publishLibrary('closed/lib', 'public'));
  await publish(app, 'closed/app', 'private');
  await bot.request('PUT /repos/closed/app/collaborators/bob', { permission: 'write' });
  await bot.request('PUT /repos/closed/lib/collaborators/ada', { permission: 'read' });
  const team = { name: 'staff', permission: 'read', units_map: { 'repo.code': 'read' } };
  const { id } = await bot.request<{ id: number }>('POST /orgs/closed/teams', team);
  await bot.request(`PUT /teams/${id}/members/carol`);

  const seen: Record<string, string> = {};
  for (const login of ['ada', 'bob', 'carol'])
    seen[login] = (await run('closed/app', 'main', 'cat lib/name 2>/dev/null || true', FORGE, login)).output;
  assert.deepEqual(seen, { ada: 'closed/lib\n', bob: '', carol: 'closed/lib\n' });
});

test('host / gitea / LFS content and the nearest tag come from the forge, whatever .lfsconfig names', async () => {
  using app = new Checkout();
  app.commit({ '.gitattributes': LFS_ATTRIBUTES, '.lfsconfig': `[lfs]\n\turl = ${elsewhereUrl}/lfs\n` });
  app.git(['tag', '--annotate', '--message', 'Release', '2.4.0']);
  app.commit({ 'rates.dat': toLfsPointer('rates\n'), 'absent.dat': toLfsPointer('absent\n') });
  app.git(['branch', 'stable']);
  app.commit({ 'later.txt': 'later\n' });
  app.git(['tag', '3.0.0']);
  await publish(app, 'acme/data', 'private');
  const { oid, size } = toLfsObject('rates\n');
  const upload = { method: 'PUT', headers: { authorization }, body: 'rates\n' };
  assert.equal((await fetch(`${gitea.url}/acme/data.git/info/lfs/objects/${oid}/${size}`, upload)).status, 200);

  assert.deepEqual(await run('acme/data', 'stable', 'cat rates.dat; git describe --dirty'), {
    output: 'rates\n2.4.0\n',
    notes: [
      'Git LFS content is missing for absent.dat: the object was not found. Upload the content to the forge with `git lfs push --all`.',
    ],
  });
});
