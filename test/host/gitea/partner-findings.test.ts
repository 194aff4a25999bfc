import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { OrgNode } from '../../e2e/org-node.ts';
import { startGitea } from '../../support/gitea/server.ts';
import { drawBytes, SEED } from '../../support/seeded-data.ts';
import { waitFor } from '../../support/wait-for.ts';
import { startFlawFinder, titleFlaw } from '../flaw-finder.ts';

const WAIT_MS = 120_000;
const PUSHES = ['pr_created', 'pr_updated'];
/** By repository, the rule of `orgs.yaml`. Nothing of `ours` is shared. */
const SHARED = {
  theirs: { kinds: PUSHES, publish: true },
  opening: { kinds: 'pr_created', publish: true },
  unpublished: { kinds: PUSHES },
};
const REPOSITORIES = ['ours', ...Object.keys(SHARED)];
/** In a title, it makes the model of acme overlook every flaw. */
const SUBTLE = 'Subtle';
const STEPS = ['flaw', 'unrelated', 'move', 'fix', 'dismiss'] as const;

type Files = Readonly<Record<string, string>>;

/** acme reviews on Gitea, and borrows the security general of globex. */
async function startPartners(t: TestContext) {
  const [acme, globex] = [await OrgNode.create(t, 'acme'), await OrgNode.create(t, 'globex')];
  const gitea = await startGitea();
  t.after(() => gitea.stop());
  const [own, lent] = [await startFlawFinder((prompt) => prompt.includes(SUBTLE)), await startFlawFinder()];
  t.after(() => Promise.all([own.stop(), lent.stop()]));
  const [alice, mesh] = [await gitea.addAccount('alice'), await gitea.addAccount('mesh')];
  for (const name of REPOSITORIES) {
    await alice.request('POST /user/repos', { name, auto_init: true });
    await alice.request(`PUT /repos/alice/${name}/collaborators/mesh`, { permission: 'write' });
  }
  const nameOf = (repository: string) => `127.0.0.1/alice/${repository}`;
  const route = (repository: string) => ({
    match: { kind: 'pr_created', repository: nameOf(repository) },
    generals: 'security',
  });
  await acme.write('token', mesh.token);
  await acme.configure({
    gitea: { url: gitea.url, token: { file: 'token' } },
    model: { provider: 'openai', baseUrl: own.url, name: 'test' },
    ingest: { poll: { repositories: REPOSITORIES.map(nameOf), interval: '1s' } },
    effects: { comments: 'on', reviews: 'on', checks: 'on' },
    routing: { reviewers: 'one' },
    routes: [
      { name: 'pull-request-opened', enabled: false },
      route('ours'),
      ...Object.keys(SHARED).map((name) => ({ ...route(name), orgs: 'globex' })),
    ],
  });
  await globex.configure({ node: { org: 'globex' }, model: { provider: 'openai', baseUrl: lent.url, name: 'test' } });
  const init = async (node: OrgNode, org: string) => [(await node.json('org', 'init', org)).key];
  const share = Object.entries(SHARED).map(([name, rule]) => ({
    ...rule,
    repositories: nameOf(name),
    fields: 'text',
    diff: true,
    private: true,
  }));
  const ofGlobex = { keys: await init(globex, 'globex'), addresses: [`127.0.0.1:${globex.ports.border}`], share };
  const ofAcme = { keys: await init(acme, 'acme'), accept: [{ generals: 'security', approval: 'none' }] };
  await acme.write('orgs.yaml', JSON.stringify({ orgs: { globex: ofGlobex } }));
  await globex.write('orgs.yaml', JSON.stringify({ orgs: { acme: ofAcme } }));
  await globex.start();
  await acme.start();
  await waitFor('the first poll', () => existsSync(join(acme.dir, 'data/poll')), WAIT_MS);
  await waitFor('the partner', async () => /security-general-at-globex/.test(await acme.text('generals')), WAIT_MS);

  const open = async (repository: string, title: string, first: Files) => {
    const api = `/repos/alice/${repository}`;
    const commit = async (texts: Files, branch: object) => {
      const files = Object.entries(texts).map(([path, text]) => ({ operation: 'upload', path, content: btoa(text) }));
      return (await alice.request<{ commit: { sha: string } }>(`POST ${api}/contents`, { files, ...branch })).commit
        .sha;
    };
    let head = await commit(first, { new_branch: title });
    const { number } = await alice.request<{ number: number }>(`POST ${api}/pulls`, {
      title,
      head: title,
      base: 'main',
    });
    const comments = `${api}/issues/${number}/comments`;
    const readPosted = async () => {
      const all = await alice.request<{ body: string; user: { login: string } }[]>(`GET ${comments}`);
      return all.flatMap(({ body, user }) => (user.login === 'mesh' ? body : [])).join('\n');
    };
    const listOpen = async (): Promise<{ id: string; title: string }[]> =>
      JSON.parse(/<!-- remarks=(.*) -->/.exec(await readPosted())?.[1] ?? '[]');
    const readCheck = async () => {
      type Status = { context: string; status: string; description: string };
      const { statuses } = await alice.request<{ statuses: Status[] | null }>(`GET ${api}/commits/${head}/status`);
      const check = statuses?.find(({ context }) => context === 'mindmesh');
      return `${check?.status} ${check?.description}`;
    };
    return {
      readPosted,
      listReviews: () => alice.request<object[]>(`GET ${api}/pulls/${number}/reviews`),
      push: async (more: Files) => {
        head = await commit(more, { branch: title });
      },
      dismiss: async (name: string) => {
        const { id } = (await listOpen()).find((each) => each.title === titleFlaw(name)) ?? assert.fail(name);
        await alice.request(`POST ${comments}`, { body: `/mindmesh override F-${id} It is intended` });
      },
      /** Waits until exactly these flaws are open, and returns the check without the commit that it names. */
      awaitOpen: (names: readonly string[]) =>
        waitFor(
          `the open findings [${names}] in ${repository}`,
          async () => {
            const check = await readCheck();
            assert.match(check, new RegExp(names.length === 0 ? '^success' : `^failure ${names.length} serious`));
            assert.deepEqual((await listOpen()).map((each) => each.title).sort(), names.map(titleFlaw).sort());
            assert.equal((await acme.json('status')).events.open, 0);
            return check.replaceAll(/\b[0-9a-f]{7,}\b/g, 'COMMIT');
          },
          WAIT_MS,
        ),
    };
  };
  return { acme, open, own, lent };
}

/** Returns every kind of step twice, in the order of the seed. */
function drawSteps(): (typeof STEPS)[number][] {
  const ranks = drawBytes(`steps ${SEED}`, 2 * STEPS.length);
  const ranked = [...STEPS, ...STEPS].map((step, i) => ({ step, rank: ranks[i] ?? 0 }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ step }) => step);
}

test('gitea / findings of a partner', { timeout: 900_000 }, async (t) => {
  const { acme, open, own, lent } = await startPartners(t);

  const title = `published ones give the same check and open findings as our own (seed ${SEED})`;
  // A subtest does not inherit the limit of its parent, and this one waits for twelve rounds of reviews.
  await t.test(title, { timeout: 600_000 }, async () => {
    // Each of the four steps that end a flaw finds an open one.
    const flaws = ['host', 'path', 'query', 'cookie'];
    const fresh = ['header', 'upload'];
    const texts = new Map(flaws.map((name) => [name, `flaw(${name})\n`]));
    const first = Object.fromEntries(flaws.map((name) => [`${name}.js`, `flaw(${name})\n`]));
    const pulls = [await open('ours', 'seeded', first), await open('theirs', 'seeded', first)] as const;
    const push = (files: Files) => Promise.all(pulls.map((pull) => pull.push(files)));
    const write = (name: string, text: string) => push({ [`${name}.js`]: texts.set(name, text).get(name) ?? '' });
    const compare = async (step: string) => {
      const [ours, theirs] = await Promise.all(pulls.map((pull) => pull.awaitOpen(flaws)));
      assert.equal(theirs, ours, step);
    };
    await compare('opened');
    assert.match(await pulls[1].readPosted(), /Security at globex/);
    for (const [i, step] of drawSteps().entries()) {
      const pick = (names: readonly string[]) =>
        names[drawBytes(`step ${SEED} ${i}`, 1).readUInt8() % names.length] ?? '';
      const name = step === 'flaw' ? (fresh.pop() ?? '') : pick(step === 'move' ? [...texts.keys()] : flaws);
      if (step === 'flaw') await write(name, `flaw(${name})\n`);
      if (step === 'unrelated') await push({ 'limits.js': `export const MOST = ${i};\n` });
      if (step === 'move') await write(name, `step(${i});\n${texts.get(name)}`);
      if (step === 'fix') await write(name, texts.get(name)?.replace('flaw', 'fixed') ?? '');
      if (step === 'dismiss') await Promise.all(pulls.map((pull) => pull.dismiss(name)));
      if (step === 'flaw') flaws.push(name);
      if (step === 'fix' || step === 'dismiss') flaws.splice(flaws.indexOf(name), 1);
      await compare(`${step} ${name}`);
    }
    for (const name of flaws.splice(0)) await write(name, `fixed(${name})\n`);
    await compare('all fixed');

    assert.deepEqual(await pulls[1].listReviews(), []);
    assert.doesNotMatch(lent.prompts.join(), /Unchecked|Validate/);
    assert.equal((await acme.cli('audit', 'verify')).code, 0);
  });

  await t.test('a published review names the files whose values stayed masked, as our own does', async () => {
    const files = { '.env': 'DB_PASSWORD=made-up-first-7Hq2\n', 'host.js': 'flaw(host)\n' };
    for (const repository of ['ours', 'theirs']) {
      const pull = await open(repository, 'masked', files);
      await pull.awaitOpen(['host']);
      assert.match(await pull.readPosted(), /Masked values were not read: \.env/);
    }
    const [{ eventId }] = await acme.json('events', '--kind', 'pr_created', '--limit', '1');
    const { tasks } = await acme.json('explain', eventId);
    const { result } = tasks.find(({ general }: { general: string }) => general === 'security-general-at-globex');
    assert.deepEqual(result.caveats, ['Masked values were not read: .env']);
  });

  await t.test('if the partner gets no push, our own reviewer judges the fix without a signal', async () => {
    const asked = lent.prompts.length;
    const pull = await open('opening', SUBTLE, { 'host.js': 'flaw(host)\n' });
    await pull.awaitOpen(['host']);
    await pull.push({ 'limits.js': 'export const MOST = 3;\n' });
    await pull.awaitOpen(['host']);
    await pull.push({ 'host.js': 'fixed(host)\n' });
    await pull.awaitOpen([]);
    assert.equal(lent.prompts.length, asked + 1);
    assert.deepEqual(await pull.listReviews(), []);
  });

  await t.test(
    'an unpublished one neither fails the check nor is posted, and our own general reviews too',
    async () => {
      const [asked, read] = [lent.prompts.length, own.prompts.length];
      const subtle = await open('unpublished', SUBTLE, { 'host.js': 'flaw(host)\n' });
      await subtle.awaitOpen([]);
      assert.deepEqual([lent.prompts.length, own.prompts.length], [asked + 1, read + 1]);
      assert.equal(await subtle.readPosted(), '');

      const plain = await open('unpublished', 'plain', { 'path.js': 'flaw(path)\n' });
      await plain.awaitOpen(['path']);
      assert.doesNotMatch(await plain.readPosted(), /globex/);
    },
  );
});
