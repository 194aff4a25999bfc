import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { splitOutput } from '../../agents/runs/controller/output-patch.ts';
import { renderRun } from '../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { LastPrSchema, RunTaskSchema } from '../../protocols/work/run.ts';
import { runNamed } from '../fakes/runs.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import { runTokenOf, startRunGateway } from '../support/run-gateway.ts';
import { type JobSurroundings, type RunningJob, startJob } from '../support/run-job.ts';
import { startSshServer } from '../support/ssh-server.ts';
import { waitFor } from '../support/wait-for.ts';

const BRANCH = 'feature/task-1-implementation';
const PASSWORD = 'token-of-octocat';
const mounted = (token: string) => ({ 'github-pat-octocat': { token } });
const RUN_TOKEN = runTokenOf('script');
const TASK = '# Task 1: Totals\n\nAdd up what is in the basket.\n';
/** Allows for a machine that is many times slower because it is busy. */
const timeout = 300_000;
const templates = loadTemplates();

/** Runs container.sh and everything that it calls, with a few lines of shell instead of an agent. */
describe('what a run does around its agent', { timeout }, () => {
  let dir: string;
  let git: GitServer;
  let gateway: Awaited<ReturnType<typeof startRunGateway>>;
  let count = 0;
  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'mindmesh-run-'));
    git = await startGitServer(dir, PASSWORD);
    gateway = await startRunGateway({ tokens: [RUN_TOKEN], providers: [], models: [] });
    makeBareRepository(dir, 'acme/platform', {
      'trader/.taskmaster/docs/task-1/task.md': TASK,
      'trader/.taskmaster/docs/task-2/task.md': '\uFEFF# Task 2: Größe\r\n\r\n## Open questions\r\n',
      'trader/.taskmaster/docs/task-mobile-1/task.md': '# Task mobile-1: The app\n',
      'trader/.taskmaster/tasks/tasks.json': JSON.stringify({
        master: { tasks: [{ id: 1, subtasks: [{ id: 10, title: 'Taxes', details: 'Add the tax.' }] }] },
        mobile: { tasks: [{ id: '1', subtasks: [{ id: 10, title: 'The icon', details: 'Draw it.' }] }] },
      }),
      'trader/.taskmaster/docs/task-1/acceptance-criteria.md': '- The total is right.\n',
    });
  });
  after(async () => {
    await git?.close();
    await gateway?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  /** Returns a new repository, and a function that starts a run there with an agent of these lines. */
  function repository(files: Readonly<Record<string, string>> = { 'README.md': 'An API.\n' }) {
    const name = `acme/api-${++count}`;
    const bare = makeBareRepository(dir, name, files);
    const read = (...args: string[]) => execFileSync('git', ['-C', bare, ...args], { encoding: 'utf8' }).trim();
    const urls = { repositoryUrl: `${git.url}/${name}`, docsRepositoryUrl: `${git.url}/acme/platform` };
    const code = { taskId: 1, service: 'api', githubUser: 'octocat', docsProjectDirectory: 'trader', ...urls };
    const docs = { repositoryUrl: urls.repositoryUrl, sourceBranch: 'main', githubUser: 'octocat' };
    const start = (agent: string, fields: object = {}, around: Partial<JobSurroundings> = {}): RunningJob => {
      const kind = 'sourceBranch' in fields ? 'docs' : 'code';
      const task = RunTaskSchema.parse({ kind, spec: { ...(kind === 'docs' ? docs : code), ...fields } });
      const settings = {
        run: runNamed(name),
        branch: BRANCH,
        commitEmail: 'octocat@users.noreply.github.com',
        agent: 'agent --fast',
        model: 'm',
        gatewayUrl: gateway.gateway.url ?? assert.fail('the gateway has not started'),
      };
      const programs = mkdtempSync(join(dir, 'programs-'));
      if (agent !== '') writeFileSync(join(programs, 'agent'), `#!/bin/sh\n${agent}\n`, { mode: 0o755 });
      const gitSecrets = mounted(PASSWORD);
      const usual = { dir, programs: [programs], gitSecrets, secrets: { ANTHROPIC_AUTH_TOKEN: RUN_TOKEN } };
      return startJob(renderRun(task, settings, { templates }), { ...usual, ...around });
    };
    return { name, bare, read, start, run: (...args: Parameters<typeof start>) => start(...args).ended };
  }

  it('host / run / the agent finds its task, and exactly its work is pushed and prepared for a pull request', async () => {
    const { run, read } = repository({ 'README.md': 'An API.\n', 'CLAUDE.md': 'Tabs.\n', 'task/task.md': 'Old.\n' });
    const agent = 'cat > said.txt; cat task/*.md CLAUDE.md > seen.txt; git status --short > status.txt';
    const { code, output, left, terminationMessage } = await run(`${agent}; ${says({ result: 'Added "totals".' })}`);
    assert.equal(code, 0, output);
    const sha = read('rev-parse', BRANCH);
    const request = LastPrSchema.parse(JSON.parse(left));
    const by = { agent: 'agent', model: 'm' };
    const asked = { branch: BRANCH, base: 'main', title: 'Task 1: Totals', body: 'Added "totals".', ...by };
    assert.deepEqual(request, { ...asked, sha, before: read('rev-parse', 'main') });
    assert.equal(terminationMessage, left);
    assert.deepEqual(read('diff', '--name-only', 'main', BRANCH).split('\n'), ['said.txt', 'seen.txt', 'status.txt']);
    assert.equal(read('show', `${BRANCH}:seen.txt`), `- The total is right.\n${TASK}Tabs.`);
    assert.match(read('show', `${BRANCH}:said.txt`), /^# Task 1 of api[\s\S]*Implement task 1/);
    assert.equal(read('show', `${BRANCH}:status.txt`), '?? said.txt\n?? seen.txt\n?? status.txt');
    assert.doesNotMatch(output + left, new RegExp(PASSWORD));
  });

  const EXCLUDING = { '.mindmesh.yaml': 'reviews:\n  paths: ["!data/**"]\n', 'data/users.csv': 'ada\n' };
  const REFUSAL = /^run: failed: no coding agent may work on .* excludes 1 file, such as data\/users\.csv/m;

  for (const fields of [{}, { sourceBranch: 'main' }])
    it(`host / run / no agent starts in a clone with an excluded file, with ${JSON.stringify(fields)} (T17)`, async () => {
      const { code, output } = await repository(EXCLUDING).run('true', fields);
      assert.match(output, REFUSAL);
      assert.deepEqual([code, output.includes('agent started')], [1, false]);
    });

  it('host / run / no agent starts if the platform repository has an excluded file (T17)', async () => {
    const platform = repository({ ...EXCLUDING, 'trader/.taskmaster/docs/task-1/task.md': TASK });
    const { output } = await repository().run('true', { docsRepositoryUrl: `${git.url}/${platform.name}` });
    assert.match(output, REFUSAL);
  });

  it('host / run / the exclusions of the default branch hold for a branch without settings (T17)', async () => {
    const { run, read } = repository({ 'data/users.csv': 'ada\n' });
    read('fetch', '-q', repository({ '.mindmesh.yaml': EXCLUDING['.mindmesh.yaml'] }).bare, 'main:trunk');
    read('symbolic-ref', 'HEAD', 'refs/heads/trunk');
    assert.match((await run('true', { targetBranch: 'main' })).output, REFUSAL);
  });

  it('host / run / no agent starts while a mistake may hide an exclusion (T17)', async () => {
    const { output } = await repository({ '.mindmesh.yml': 'reviews:\n  paths: ["!data/**"\n' }).run('true');
    assert.match(output, /^run: failed: .*its list of excluded paths is unknown/m);
  });

  it('host / run / excluded files that are allowed or generated do not stop the agent', async () => {
    const { run } = repository({
      ...EXCLUDING,
      '.mindmesh.yaml': 'reviews:\n  paths: ["!data/**", "!api/**", "!*.lock"]\n  allowInTests: ["data/users.csv"]\n',
      '.gitattributes': 'api/schema.txt linguist-generated\n',
      'api/schema.txt': 'total\n',
      'api/client.go': '// Code generated by oapi. DO NOT EDIT.\npackage api\n',
      'Cargo.lock': '',
    });
    const { code, output } = await run(`echo a > a.txt; ${says({ result: 'Done.' })}`);
    assert.equal(code, 0, output);
  });

  const TAGGED = [
    {
      fields: { subtaskId: 10 },
      title: 'Task 1.10: Taxes',
      text: /only subtask 1\.10[\s\S]*Add the tax\.[\s\S]*in the basket/,
    },
    { fields: { tag: 'mobile' }, title: 'Task mobile-1: The app', text: /^# Task mobile-1: The app$/ },
    { fields: { tag: 'mobile', subtaskId: 10 }, title: 'Task mobile-1.10: The icon', text: /Draw it\.[\s\S]*The app/ },
  ];
  for (const { fields, title, text } of TAGGED) {
    it(`host / run / ${JSON.stringify(fields)} gets the description of exactly that task`, async () => {
      const { run, read } = repository();
      const { code, output, left } = await run(`cat task/task.md > seen.txt; ${says({ result: 'Done.' })}`, fields);
      assert.equal(code, 0, output);
      assert.equal(LastPrSchema.parse(JSON.parse(left)).title, title);
      assert.match(read('show', `${BRANCH}:seen.txt`), text);
    });
  }

  it('host / run / a docs run is told its tag, and fails before its agent if there is no such tag', async () => {
    const { run, read } = repository({ '.taskmaster/tasks/tasks.json': '{"mobile":{"tasks":[]}}' });
    const agent = `cat > said.txt; ${says({ result: 'Done.' })}`;
    assert.match(
      (await run(agent, { sourceBranch: 'main', tag: 'web' })).output,
      /no tag web: set --tag to one of \["mobile"\]/,
    );
    const { code, output } = await run(agent, { sourceBranch: 'main', tag: 'mobile' });
    assert.equal(code, 0, output);
    assert.match(read('show', `${BRANCH}:said.txt`), /only the tag `mobile` counts[\s\S]*docs\/task-mobile-N\//);
  });

  it('host / run / a task with Windows line endings gets its first heading as title', async () => {
    const { code, output, left } = await repository().run(`echo x > x.txt; ${says({ result: 'Done.' })}`, {
      taskId: 2,
    });
    assert.equal(code, 0, output);
    assert.equal(LastPrSchema.parse(JSON.parse(left)).title, 'Task 2: Größe');
  });

  it('host / run / an issue is passed along, and no platform repository is needed', async () => {
    const { run, read } = repository();
    const issue = { title: 'A total', body: 'Add them up.' };
    const fields = { taskId: 7, issue, docsRepositoryUrl: 'https://127.0.0.1:1/acme/gone' };
    const { code, output, left } = await run(`cp task/task.md seen.txt; ${says({ result: 'Done.' })}`, fields);
    assert.equal(code, 0, output);
    assert.equal(LastPrSchema.parse(JSON.parse(left)).title, 'A total (#7)');
    assert.equal(read('show', `${BRANCH}:seen.txt`), '# A total\n\nAdd them up.');
  });

  it('host / run / the agent that documents a merged pull request sees what that changed', async () => {
    const { run, read, bare } = repository();
    const base = read('rev-parse', 'main');
    const tree = execFileSync('git', ['-C', bare, 'mktree'], { input: '', encoding: 'utf8' }).trim();
    const by = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
    const head = read(...by, 'commit-tree', tree, '-p', base, '-m', 'No readme');
    const agent = `cp change.patch seen.txt; ${says({ result: 'Done.' })}`;
    const pullRequest = { number: 5, title: 'No readme', base, head };
    const gone = await run(agent, { sourceBranch: 'main', pullRequest });
    assert.match(gone.output, /no longer has the commits of #5/);
    // GitHub keeps these refs after the branch is deleted.
    read('update-ref', 'refs/pull/5/head', head);
    const { code, output, left } = await run(agent, { sourceBranch: 'main', pullRequest });
    assert.equal(code, 0, output);
    assert.equal(LastPrSchema.parse(JSON.parse(left)).title, 'Documentation of what #5 changed');
    assert.match(read('show', `${BRANCH}:seen.txt`), /deleted file mode[\s\S]*-An API\./);
  });

  type Secrets = JobSurroundings['gitSecrets'];
  const late = 'git fetch -q; echo late >> work.txt';
  const failures: Record<string, { agent?: string; fields?: object; gitSecrets?: Secrets; says: RegExp }> = {
    'a task without a description': {
      fields: { taskId: 9 },
      says: /has no trader\/\S+task-9\/task\.md on main: write it/,
    },
    'a missing subtask': { fields: { subtaskId: 1 }, says: /has no subtask 1\.1 in the tag master/ },
    'a missing branch': { fields: { sourceBranch: 'gone' }, says: /has no branch gone/ },
    'a folder without tasks': {
      fields: { sourceBranch: 'main' },
      says: /has no \.taskmaster\/tasks\/tasks\.json in \. on main/,
    },
    'a token without access': {
      gitSecrets: mounted('old'),
      says: /cannot fetch \S+acme\/platform: .*Authentication failed/,
    },
    'a missing token': { gitSecrets: {}, says: /create the Secret github-pat-octocat with the key token/ },
    'a missing key': {
      fields: { docsRepositoryUrl: 'git@127.0.0.1:acme/platform' },
      gitSecrets: {},
      says: /create the Secret github-ssh-octocat with the key ssh-privatekey/,
    },
    'an agent missing in the image': { agent: '', says: /the program agent was not found/ },
    'an agent that fails': {
      agent: `echo '{"type":"message_end","message":{"role":"assistant"}}'; exit 42`,
      says: /the agent terminated with exit code 42\. Nothing was changed/,
    },
    'an agent that fails halfway': {
      agent: `echo half > work.txt; ${says({ is_error: true, result: 'API Error: 402 over budget' })}`,
      says: /an error: API Error: 402 over budget\. The partial work is on the branch feature/,
    },
    'an agent that does nothing': {
      agent: says({ result: 'It is done already.' }),
      says: /changed nothing\. Its last message: It is done already\./,
    },
    'an agent without write access': {
      agent: says({ permission_denials: [{ tool_name: 'Write' }, { tool_name: 'Write' }] }),
      says: /because the agent may not use Write: allow it/,
    },
  };
  for (const [what, { agent = late, fields = {}, gitSecrets = mounted(PASSWORD), says: message }] of Object.entries(
    failures,
  )) {
    it(`host / run / ${what} ends the run with a message about it`, async () => {
      const { run } = repository();
      const { code, output } = await run(agent, fields, { gitSecrets });
      assert.equal(code, 1, output);
      assert.match(output.trimEnd().split('\n').at(-1) ?? '', /^run: failed: /);
      assert.match(output, message);
    });
  }

  it('host / run / complete documentation is not a failure, and leads to no pull request', async () => {
    const { run } = repository({ '.taskmaster/tasks/tasks.json': '{}' });
    const { code, output, left } = await run(says({ result: 'All is written.' }), { sourceBranch: 'main' });
    assert.equal(code, 0, output);
    assert.equal(LastPrSchema.parse(JSON.parse(left)).sha, undefined);
  });

  it('host / run / of more output than Kubernetes keeps, the middle is left out, and the patch stays', async () => {
    const { run } = repository();
    const agent = `echo 2 > two; i=0; while [ $i -lt 400 ]; do i=$((i+1)); echo "$i $(head -c 50000 /dev/zero | tr '\\0' x)"; done`;
    const { code, output } = await run(`${agent}; ${says({ result: 'Done.' })}`);
    assert.equal(code, 0, output.slice(-500));
    const { printed, patch = '' } = splitOutput(output);
    assert.ok(Buffer.byteLength(output) < 8 * 2 ** 20);
    assert.match(printed, /^1 x/m);
    assert.match(printed, /^run: \d+ lines omitted\n\d+ x/m);
    assert.match(printed, /^400 x/m);
    assert.match(patch, /^\+2$/m);
  });

  it('host / run / a later attempt continues with committed work only', async () => {
    const { run, start, read } = repository();
    const workspace = join(dir, 'workspace-kept');
    const killed = start(
      'echo 1 >> work.txt; git add .; git commit -qm one; echo half > half.txt; echo; sleep 1000',
      {},
      { workspace },
    );
    await waitFor('the agent to have begun', () => killed.output().includes('agent started\n\n'), timeout);
    await killed.kill();
    const next = await run('echo 2 >> work.txt; ls', {}, { workspace });
    assert.equal(next.code, 0, next.output);
    assert.equal(read('show', `${BRANCH}:work.txt`), '1\n2');
    assert.doesNotMatch(next.output, /half/);
    const elsewhere = await run('echo 3 >> work.txt');
    assert.equal(elsewhere.code, 0, elsewhere.output);
    assert.equal(read('show', `${BRANCH}:work.txt`), '1\n2\n3');
    assert.equal(read('rev-list', '--count', `main..${BRANCH}`), '3');
  });

  it('host / run / work that is finished when the run is stopped is pushed', async () => {
    const { start, read } = repository();
    const job = start('echo half > work.txt; echo; exec sleep 1000');
    await waitFor('the agent to have begun', () => job.output().includes('agent started\n\n'), timeout);
    await job.stop();
    const { code, output } = await job.ended;
    assert.equal(code, 1);
    assert.match(output, /^run: stopped: the agent had not finished\. The partial work is on the branch feature/m);
    assert.equal(read('show', `${BRANCH}:work.txt`), 'half');
  });

  it('host / run / someone else’s push is not overwritten, and the patch contains the agent’s work', async () => {
    const { run, read, bare } = repository();
    const other =
      'git clone -q "$REPO_URL" /tmp/other; cd /tmp/other; echo theirs > work.txt; git add .; git commit -qm theirs';
    const { code, output } = await run(
      `(${other}; git push -q origin "HEAD:$BRANCH"); printf 'ours caf\\351\\n' > work.txt`,
    );
    assert.equal(code, 1, output);
    assert.match(output, /failed: cannot push feature\/\S+: .*stale info/);
    assert.equal(read('show', `${BRANCH}:work.txt`), 'theirs');
    const { patch = '' } = splitOutput(output);
    const checkout = join(dir, 'checkout');
    execFileSync('git', ['clone', '--quiet', bare, checkout]);
    execFileSync('git', ['-C', checkout, 'apply'], { input: Buffer.from(patch, 'latin1') });
    assert.equal(readFileSync(join(checkout, 'work.txt'), 'latin1'), 'ours caf\xe9\n');
  });

  it('host / run / an SSH URL is accessed with the key of its user', async () => {
    const ssh = await startSshServer(join(dir, 'ssh'));
    try {
      const { run, read, bare } = repository();
      const gitSecrets = { ...mounted(PASSWORD), 'github-ssh-octocat': { 'ssh-privatekey': ssh.privateKey } };
      const { code, output } = await run('echo 1 > work.txt', { repositoryUrl: `${ssh.url}${bare}` }, { gitSecrets });
      assert.equal(code, 0, output);
      assert.equal(read('show', `${BRANCH}:work.txt`), '1');
    } finally {
      await ssh.close();
    }
  });
});

/** Prints the last line of Claude Code's output. */
function says(fields: object): string {
  return `echo '${JSON.stringify({ type: 'result', ...fields })}'`;
}
