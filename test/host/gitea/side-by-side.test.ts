import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { runCli } from '../../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';
import { testMesh } from '../../e2e/mesh.ts';
import { DEFECT, finding, LOGIN, STRICT_LOGIN, startRig } from '../../e2e/review-command/rig.ts';
import { type GiteaAccount, type GiteaServer, startGitea } from '../../support/gitea/server.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../../support/github-lab/lab.ts';
import { waitFor } from '../../support/wait-for.ts';
import { fakeTerminal } from '../../unit/daemon/commands/cli/fake-terminal.ts';

const REPO = '/repos/acme/app';
const WAIT_MS = 120_000;
const HOOK_SECRET = 'secret-of-the-hook-at-gitea';
const FILES = { 'src/login.ts': STRICT_LOGIN, 'src/use.ts': 'login(user, 4711);\n' };

function node(name: string, role: DevNode['role']): DevNode {
  const generals = role === 'general' ? ['code-review-general'] : [];
  return { name, role, cluster: 'test', region: 'test', generals, preferredPort: 0 };
}

function configure(mesh: DevMesh, name: string, sections: object): void {
  const configFile = nodeFilePaths(mesh.node(name).dir).config;
  writeFileSync(configFile, JSON.stringify({ ...parse(readFileSync(configFile, 'utf8')), ...sections }));
}

describe('a repository of one name at Gitea and at GitHub', () => {
  let lab: GitHubLab;
  let gitea: GiteaServer;
  let owner: GiteaAccount;
  let bot: GiteaAccount;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: FILES }] });
    gitea = await startGitea();
    [owner, bot] = [await gitea.addAccount('acme'), await gitea.addAccount('mesh-bot')];
    await owner.request('POST /user/repos', { name: 'app', auto_init: true });
    await owner.request(`PUT ${REPO}/collaborators/mesh-bot`, { permission: 'write' });
    const files = Object.entries(FILES).map(([path, text]) => ({ operation: 'create', path, content: btoa(text) }));
    await owner.request(`POST ${REPO}/contents`, { files });
  });
  after(() => Promise.all([lab.stop(), gitea.stop()]));

  async function openAtGitea(head: string): Promise<number> {
    const file = `${REPO}/contents/src/login.ts`;
    const { sha } = await owner.request<{ sha: string }>(`GET ${file}`);
    await owner.request(`PUT ${file}`, { sha, new_branch: head, content: btoa(`${LOGIN}// only-at-gitea\n`) });
    return (
      await owner.request<{ number: number }>(`POST ${REPO}/pulls`, { head, base: 'main', title: 'Accept numbers' })
    ).number;
  }

  async function readAtGitea(number: number) {
    const list = (path: string) => owner.request<{ id: number; body: string }[]>(`GET ${REPO}/${path}`);
    const reviews = await list(`pulls/${number}/reviews`);
    const remarks = await Promise.all(reviews.map(({ id }) => list(`pulls/${number}/reviews/${id}/comments`)));
    const summaries = await list(`issues/${number}/comments`);
    return { remarks: remarks.flat().map(({ body }) => body), summaries: summaries.map(({ body }) => body) };
  }

  it('host / side by side / each pull request is reviewed by the node that has its forge, and waits for it', {
    timeout: 400_000,
  }, async (t) => {
    const rig = await startRig(t, (asked) =>
      finding({ ...DEFECT, title: asked.text.includes('only-at-gitea') ? 'Seen at Gitea' : 'Seen at GitHub' })(asked),
    );
    const { OPENAI_API_KEY, OPENAI_BASE_URL } = rig.env;
    const { mesh, end } = await testMesh({
      nodes: [
        node('aggregator', 'aggregator'),
        node('orchestrator', 'orchestrator'),
        node('hub', 'general'),
        node('tea', 'general'),
      ],
      env: { OPENAI_API_KEY, OPENAI_BASE_URL, HOOK_SECRET, TEA: bot.token, HUB: ACCOUNTS['mesh-bot'].token },
      overrides: {
        routing: { defaults: false },
        routes: [{ match: { kind: 'pr_created' }, generals: ['code-review-general'] }],
        effects: { comments: 'on', reviews: 'on' },
        github: { baseUrl: lab.url, token: { env: 'HUB' }, throttle: false },
        gitea: { url: gitea.url, token: { env: 'TEA' } },
        ingest: { gitea: { secrets: [{ env: 'HOOK_SECRET' }] } },
      },
    });
    t.after(end);
    configure(mesh, 'hub', { gitea: {}, ingest: {} });
    configure(mesh, 'tea', { github: { baseUrl: lab.url } });
    for (const name of ['aggregator', 'orchestrator', 'hub']) mesh.start(name);
    const isWarned = async () =>
      (await mesh.status('aggregator')).concerns?.some(({ problem }) =>
        problem.includes('tasks for 127.0.0.1 are waiting'),
      );
    await waitFor('the warning', isWarned, WAIT_MS);
    lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
    const config = { url: `${mesh.url('aggregator')}/webhook/gitea`, content_type: 'json', secret: HOOK_SECRET };
    const hook = await owner.request<{ id: number }>(`POST ${REPO}/hooks`, {
      type: 'gitea',
      active: true,
      events: ['pull_request'],
      config,
    });
    t.after(() => owner.request(`DELETE ${REPO}/hooks/${hook.id}`));

    const number = await openAtGitea('both');
    await lab.as('alice').push({ branch: 'both', files: { 'src/login.ts': LOGIN } });
    assert.equal(await lab.as('alice').openPull({ head: 'both', title: 'Accept numbers' }), number);
    await waitFor('the review at GitHub', () => lab.reviews.comments.length > 0, WAIT_MS);
    assert.deepEqual(await readAtGitea(number), { remarks: [], summaries: [] });

    mesh.start('tea');
    const summary = await waitFor(
      'the review at Gitea',
      async () => (await readAtGitea(number)).summaries.find((text) => text.includes('Seen at')),
      WAIT_MS,
    );
    const toTitle = (body: string) => /Seen at \w+/.exec(body)?.[0];
    assert.deepEqual((await readAtGitea(number)).remarks.map(toTitle), ['Seen at Gitea']);
    assert.deepEqual(
      lab.reviews.comments.map(({ body }) => toTitle(body)),
      ['Seen at GitHub'],
    );
    const [link = ''] = /http:[^\s)]+login\.ts/.exec(summary) ?? [];
    assert.ok(link.startsWith(gitea.url), summary);
    assert.match(await (await fetch(link)).text(), /only-at-gitea/, 'the link leads to the code');
    await waitFor('the warning to end', async () => !(await isWarned()), WAIT_MS);

    // Each pull request is found by what its forge shows.
    const run = async (...argv: string[]) => {
      const terminal = fakeTerminal({ env: { MINDMESH_SOCKET: mesh.sockets.orchestrator ?? '' } });
      await runCli(argv, terminal);
      return terminal.out() + terminal.err();
    };
    const [atGitea, page] = [`127.0.0.1/acme/app#${number}`, `${gitea.url}/ACME/app/pulls/${number}/files?w=1#diff-1`];
    const explain = async (name: string) => JSON.parse(await run('explain', name, '-o', 'json')).subject;
    assert.deepEqual([await explain(page), await explain(`acme/app#${number}`)], [atGitea, `acme/app#${number}`]);
    for (const filter of [
      ['--search', page],
      ['--subject', page],
      ['--repository', `${gitea.url}/acme/app`],
    ]) {
      const events: { subject: string }[] = JSON.parse(await run('events', ...filter, '-o', 'json'));
      assert.deepEqual([...new Set(events.map(({ subject }) => subject))], [atGitea], filter.join(' '));
    }
    assert.ok((await run('explain', `app#${number}`)).includes(`${atGitea}, acme/app#${number}`));
    assert.ok((await run('explain', `${gitea.url}/acme/app`)).includes('--repository 127.0.0.1/acme/app'));
  });

  it('host / side by side / mindmesh review reads a pull request at Gitea, and posts there once', async (t) => {
    const rig = await startRig(t);
    const number = await openAtGitea('command');
    const url = `${gitea.url}/acme/app/pulls/${number}`;
    const withConfig = (section: object) => {
      rig.write({ 'mindmesh.yaml': JSON.stringify({ github: { baseUrl: lab.url }, gitea: section }) }, rig.home);
      return { cwd: rig.home, env: { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml', TEA: bot.token } };
    };
    assert.match((await rig.review([url], withConfig({}))).err, /\nfix: .*gitea\.url/);
    assert.match((await rig.review([url], withConfig({ url: gitea.url }))).err, /\nfix: .*gitea\.token/);

    const options = withConfig({ url: gitea.url, token: { env: 'TEA' } });
    const view = await rig.json([`${url}/files`], options);
    assert.deepEqual([view.state, view.findings[0]?.code?.lines[1]], ['complete', '  return a == b;']);
    assert.match(rig.prompts(), /login\(user, 4711\)/, 'git found the caller');
    assert.deepEqual(await readAtGitea(number), { remarks: [], summaries: [] });

    for (const _run of [1, 2]) assert.equal((await rig.json([url, '--post'], options)).posted, true);
    const { remarks, summaries } = await readAtGitea(number);
    assert.deepEqual([remarks.length, summaries.length], [1, 1]);
  });
});
