// A runner of GitHub Actions: act in its host mode, beside a GitHub Enterprise Server that also hosts the action.
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { stringify } from 'yaml';
import { installAct, installOldNode } from '../../../scripts/rigs/ci-runners/install.ts';
import { issueWorkflowToken } from '../../e2e/review-command/action-step.ts';
import { DEFECT, finding, LOGIN, STRICT_LOGIN } from '../../e2e/review-command/rig.ts';
import { fillIn, readPage } from '../../journeys/manual.ts';
import { EnterpriseServer } from '../../support/github-lab/enterprise-server.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { startOfflineRig, toFlags, type Variables } from './offline.ts';
import { type Release, serveRelease, TAG } from './release-site.ts';

const CACHE_SCRIPT = join(import.meta.dirname, 'cache-action.sh');
const CACHE_REFS = new Set(readPage('scripts/cache-action/action.yml').match(/(?<=actions\/cache\/\w+@)\w+/g));

interface Job {
  /** The action's tag or commit. */
  readonly ref?: string;
  readonly baseBranch?: string;
  readonly actor?: string;
  readonly isFork?: boolean;
  readonly secrets?: Variables;
  readonly env?: Variables;
  /** Directories that replace other actions, by `OWNER/NAME@REF`. */
  readonly actions?: Variables;
  /** Whether the server provides `actions/cache`. Default: true. */
  readonly hasCacheAction?: boolean;
}

function describeCacheAction(verb: 'restore' | 'save'): string {
  const expression = (text: string) => `\${{ ${text} }}`;
  const env = {
    CACHE_PATH: expression('inputs.path'),
    CACHE_KEY: expression('inputs.key'),
    CACHE_RESTORE_KEYS: expression('inputs.restore-keys'),
  };
  return stringify({
    inputs: { path: { required: true }, key: { required: true }, 'restore-keys': { default: '' } },
    outputs: { 'cache-hit': { value: expression('steps.cache.outputs.cache-hit') } },
    runs: { using: 'composite', steps: [{ id: 'cache', shell: 'bash', env, run: `bash ${CACHE_SCRIPT} ${verb}` }] },
  });
}

/** Starts the runner, and opens a pull request that introduces a defect. */
export async function startAct(t: TestContext, release: Release) {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'src/login.ts': STRICT_LOGIN } }] });
  t.after(() => lab.stop());
  const enterprise = await EnterpriseServer.start(lab);
  t.after(() => enterprise.stop());
  const site = await serveRelease(t, release, enterprise.url);
  const rig = await startOfflineRig(t, finding(DEFECT), [site.url]);
  const cacheAction = join(rig.home, 'cache-action');
  rig.write(
    { 'restore/action.yml': describeCacheAction('restore'), 'save/action.yml': describeCacheAction('save') },
    cacheAction,
  );
  const alice = lab.as('alice');
  let head = await alice.push({ branch: 'loose', files: { 'src/login.ts': LOGIN } });
  const number = await alice.openPull({ head: 'loose', title: 'Accept numbers' });
  rig.git('fetch', '-q', lab.bare().dir, '+refs/heads/*:refs/remotes/origin/*');
  rig.git('checkout', '-q', head);
  let runs = 0;

  async function run(workflow: string, job: Job = {}) {
    const {
      ref = TAG,
      baseBranch = 'main',
      actor = 'alice',
      isFork,
      secrets,
      env,
      actions,
      hasCacheAction = true,
    } = job;
    const cacheSource = hasCacheAction ? cacheAction : join(rig.home, 'missing');
    const html_url = `${site.url}/acme/app/pull/${number}`;
    const base = { ref: baseBranch, repo: { id: 1 } };
    const pull_request = { number, html_url, head: { ref: 'loose', sha: head, repo: { id: isFork ? 2 : 1 } }, base };
    const event = JSON.stringify({ action: 'synchronize', number, pull_request });
    rig.write({ 'event.json': event, 'review.yml': fillIn(workflow, { '@COMMIT': `@${ref}` }) }, rig.home);
    const repositories = {
      [`OWNER/mindmesh@${ref}`]: release.files,
      ...Object.fromEntries([...CACHE_REFS].map((each) => [`actions/cache@${each}`, cacheSource])),
      ...actions,
    };
    const variables = {
      ...{ GITHUB_SERVER_URL: site.url, GITHUB_API_URL: `${site.url}/api/v3` },
      ...{ GITHUB_GRAPHQL_URL: `${site.url}/api/graphql`, GITHUB_REPOSITORY: 'acme/app' },
      ...{ GITHUB_RUN_ID: String(++runs), CACHE_STORE: join(rig.home, 'cache-store'), ...env },
    };
    const { code, out, err } = await rig.shell(
      // GitHub chooses the Node of its runners, so every job starts on the oldest.
      `PATH=${await installOldNode()}:$PATH ${await installAct()} pull_request --workflows ../review.yml --eventpath ../event.json \\
        --platform ubuntu-24.04=-self-hosted --container-daemon-socket - --no-cache-server --use-gitignore=false \\
        --actor '${actor}' --cache-server-addr 127.0.0.1 --artifact-server-addr 127.0.0.1 \\
        ${toFlags('--local-repository', repositories)} ${toFlags('--env', variables)} \\
        ${toFlags('--secret', { ...rig.key, GITHUB_TOKEN: issueWorkflowToken(lab, workflow), ...secrets })}`,
      // Otherwise act would look for Docker's socket, and create a configuration directory in the user's home.
      { ACT_DISABLE_VERSION_CHECK: '1', DOCKER_HOST: `unix://${rig.home}/none`, XDG_CONFIG_HOME: rig.home },
    );
    return { code, log: stripVTControlCharacters(out + err) };
  }

  return {
    ...rig,
    site,
    run,
    pushEmptyCommit: async () => {
      head = await alice.push({ branch: 'loose', files: {}, message: 'Run the workflow again' });
    },
    listRemarks: async () => {
      const comments = await alice.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', {
        pull_number: number,
      });
      return comments.map(({ body }) => String(body));
    },
  };
}
