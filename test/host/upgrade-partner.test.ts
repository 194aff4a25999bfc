import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { ROLES } from '../../protocols/names.ts';
import { NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { ONE_OF_EACH } from '../e2e/mesh.ts';
import { HOOK_SECRET } from '../e2e/org-node.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { startFlawFinder, titleFlaw } from './flaw-finder.ts';
import { PATIENT, prepareTwoBuilds } from './two-builds.ts';
import { allowPartner } from './upgrade-scene.ts';

const WAIT_MS = 90_000;
const NODE = 'orchestrator';
const RULE = { kinds: ['pr_created', 'pr_updated'], fields: 'text', diff: true, private: true };
const SHARE = [
  { ...RULE, repositories: 'acme/shown', publish: true },
  { ...RULE, repositories: 'acme/hidden' },
];

/** Starts two orgs of the newest release, with one node each. Only the model of the lender finds flaws. */
async function startPartners(stack: AsyncDisposableStack) {
  const own = stack.adopt(await startFlawFinder(() => true), (model) => model.stop());
  const lent = stack.adopt(await startFlawFinder(), (model) => model.stop());
  const repositories = SHARE.map(({ repositories: name }) => ({ name, files: { 'README.md': '# App\n' } }));
  const lab = stack.adopt(await startGitHubLab({ repositories }), (server) => server.stop());
  const prepare = async (org: string, url: string, overrides: object) => {
    const [port, hooks] = [await pickPort(), await pickPort()];
    const builds = await prepareTwoBuilds(NEWEST_RELEASE, {
      withoutCredentials: false,
      nodes: ONE_OF_EACH.filter(({ role }) => role === NODE),
      env: { APP_KEY: lab.privateKey, HOOK_SECRET },
      overrides: {
        node: { org, roles: ROLES },
        border: { host: '127.0.0.1', port },
        http: { aggregator: { port: hooks }, general: { port: 0 } },
        generals: ['security-general'],
        model: { provider: 'openai', baseUrl: url, name: 'test' },
        ...overrides,
      },
    });
    stack.defer(builds.end);
    return { ...builds, org, port, hooks };
  };
  const acme = await prepare('acme', own.url, {
    github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
    effects: { comments: 'on', reviews: 'on', checks: 'on' },
    ingest: { github: { secrets: [{ env: 'HOOK_SECRET' }] } },
    routing: { defaults: false },
    routes: [{ match: { kind: RULE.kinds }, generals: 'security', orgs: 'globex' }, { name: 'rest' }],
  });
  const globex = await prepare('globex', lent.url, {});
  await allowPartner(acme.mesh, globex, { share: SHARE });
  await allowPartner(globex.mesh, acme, { accept: [{ generals: 'security', approval: 'none' }] });
  await Promise.all([acme.startAll(NODE), globex.startAll(NODE)]);
  lab.hook({ url: `http://127.0.0.1:${acme.hooks}/webhook/github`, secret: HOOK_SECRET });
  return { acme, globex, lab, own, lent };
}

/** Returns the names of the event's fields and the added lines, which a prompt has in fences. */
function listSharedFields(prompt: string): string[] {
  const fenced = prompt.match(/^<<<(\w+ \w+)\n.*?\n\1>>>/gms)?.join('\n') ?? '';
  return fenced.match(/"\w+":|\+flaw.*/g) ?? assert.fail(prompt);
}

test('host / upgrade / a partner of either version gets the same, and has the same posted', PATIENT, async () => {
  await using stack = new AsyncDisposableStack();
  const { acme, globex, lab, own, lent } = await startPartners(stack);
  const awaitCheck = (repository: string, ref: string, conclusion: string) =>
    waitFor(
      `the check of ${repository} ${ref} to be a ${conclusion}`,
      async () => {
        const route = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
        const answer = await lab.as('alice', repository).request(route, { ref, check_name: 'mindmesh' });
        const [run] = Object(answer).check_runs;
        assert.equal(run?.conclusion, conclusion, JSON.stringify(run?.output ?? answer));
        return (await acme.mesh.status(NODE)).events.open === 0;
      },
      WAIT_MS,
    );
  /** Opens a flawed pull request in each repository. Returns what the partner's model read, and what was posted. */
  const review = async (branch: string, hidden: string) => {
    const seen = [];
    for (const { repositories: name } of SHARE) {
      const alice = lab.as('alice', name);
      const asked = lent.prompts.length;
      await alice.push({ branch, files: { 'host.js': 'flaw(host)\n' }, message: branch });
      const number = await alice.openPull({ head: branch, title: 'Add a host' });
      await awaitCheck(name, branch, name === 'acme/shown' ? 'failure' : hidden);
      const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
      const listPosted = async () =>
        (await alice.all(route, { issue_number: number })).map(({ body }) => String(body).includes(titleFlaw('host')));
      if (name === 'acme/shown') await waitFor('the summary', async () => (await listPosted()).length > 0, WAIT_MS);
      const fields = lent.prompts.slice(asked).map(listSharedFields);
      seen.push({ fields, posted: await listPosted() });
    }
    return seen;
  };

  const released = await review('released', 'failure');
  assert.deepEqual(
    released.map(({ fields, posted }) => [fields.length, posted]),
    [
      [1, [true]],
      [1, []],
    ],
  );
  await globex.replace(NODE, 'new');
  assert.deepEqual(await review('new-lender', 'failure'), released);

  // The release let unpublished answers stand in for the own general, which now reviews those pull requests.
  assert.equal(own.prompts.length, 0);
  await Promise.all([globex.replace(NODE, 'old'), acme.replace(NODE, 'new')]);
  for (const branch of ['released', 'new-lender']) await awaitCheck('acme/hidden', branch, 'success');
  assert.deepEqual([own.prompts.length, lent.prompts.length], [2, 4]);
  assert.deepEqual(await review('new-borrower', 'success'), released);

  // A finding that the release recorded is closed by its fix.
  await lab.as('alice', 'acme/shown').push({ branch: 'released', files: { 'host.js': 'fixed(host)\n' } });
  await awaitCheck('acme/shown', 'released', 'success');
  assert.deepEqual(lab.reviews.reviews, []);
});
