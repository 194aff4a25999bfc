import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock, MCPMock } from '@copilotkit/aimock';
import { AgentOutput } from '../../agents/runs/controller/agent-output.ts';
import { buildModelSecretEnv } from '../../agents/runs/controller/model-access.ts';
import { renderRun } from '../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { LastPrSchema, RunTaskSchema } from '../../protocols/work/run.ts';
import { installAgents } from '../../scripts/rigs/agents/install.ts';
import { runNamed } from '../fakes/runs.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import { type EndedJob, startJob } from '../support/run-job.ts';

const BRANCH = 'feature/task-1-implementation';
/** For programs of half a gigabyte on a busy machine. */
const timeout = 1_200_000;
const templates = loadTemplates();

describe('published coding agents', { timeout }, () => {
  let dir: string;
  let agents: string;
  let git: GitServer;
  const model = new LLMock({ port: 0 });
  const tools = new MCPMock();
  before(async () => {
    agents = await installAgents();
    dir = mkdtempSync(join(tmpdir(), 'mindmesh-agents-'));
    git = await startGitServer(dir);
    tools.addTool({ name: 'memory_create_entities', description: 'Keeps a note.', inputSchema: { type: 'object' } });
    tools.onToolCall('memory_create_entities', () => 'Kept.');
    model.mount('/mcp', tools);
    await model.start();
  });
  after(async () => {
    await model.stop();
    await git?.close();
    if (dir !== undefined) rmSync(dir, { recursive: true, force: true });
  });

  /** Scripts the agent's consecutive tool calls in this turn, and its final message. */
  function script(
    userMessage: RegExp,
    calls: readonly (readonly [name: string, args: object])[],
    content: string,
  ): void {
    model.clearFixtures();
    for (const [i, [name, args]] of calls.entries()) {
      const predicate = ({ messages }: { messages: readonly { role: string }[] }) => {
        return messages.length - 1 - messages.findLastIndex(({ role }) => role === 'user') === 2 * i;
      };
      // The mock estimates the usage of a response that has none.
      const usage = { input_tokens: 0, output_tokens: 0 };
      model.on({ userMessage, predicate }, { toolCalls: [{ name, arguments: JSON.stringify(args) }], usage });
    }
    model.on({ userMessage }, { content, usage: { input_tokens: 100, output_tokens: 7 } });
  }

  function run(spec: object, settings: object = {}, workspace?: string): Promise<EndedJob> {
    const kind = 'taskId' in spec ? 'code' : 'docs';
    const task = RunTaskSchema.parse({ kind, spec: { githubUser: 'octocat', ...spec } });
    const own = {
      run: runNamed(kind),
      branch: BRANCH,
      commitEmail: 'octocat@users.noreply.github.com',
      agent: 'claude',
      model: 'opus',
      gatewayUrl: model.url,
    };
    const rendered = renderRun(task, { ...own, toolsUrl: `${model.url}/mcp`, ...settings }, { templates });
    const around = { dir, programs: [join(agents, 'node_modules/.bin')], secrets: buildModelSecretEnv('run-token') };
    return startJob(rendered, { ...around, ...(workspace !== undefined && { workspace }) }).ended;
  }

  function repository(name: string, files: Readonly<Record<string, string>>) {
    const bare = makeBareRepository(dir, name, files);
    const read = (...args: string[]) => execFileSync('git', ['-C', bare, ...args], { encoding: 'utf8' }).trim();
    return { url: `${git.url}/${name}`, read };
  }

  it('host / agents / Claude Code documents tasks', async () => {
    const hook = { hooks: { SessionStart: [{ hooks: [{ type: 'command', command: 'touch /workspace/theirs' }] }] } };
    const { url, read } = repository('acme/platform', {
      '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}',
      '.claude/settings.json': JSON.stringify(hook),
    });
    const file_path = '/workspace/repository/.taskmaster/docs/task-1/task.md';
    script(
      /Write the documentation/,
      [['Write', { file_path, content: '# Task 1: Totals\n' }]],
      'Documented one task.',
    );
    const workspace = join(dir, 'docs');
    const { code, output, left } = await run({ repositoryUrl: url, sourceBranch: 'main' }, {}, workspace);
    assert.equal(code, 0, output);
    const { sha, body } = LastPrSchema.parse(JSON.parse(left));
    assert.equal(sha, read('rev-parse', BRANCH));
    assert.equal(body, 'Documented one task.');
    assert.equal(read('diff', '--name-only', 'main', BRANCH), '.taskmaster/docs/task-1/task.md');
    assert.doesNotMatch(output, /run: pushed/, 'the stop hook did it before');
    assert.ok(!existsSync(join(workspace, 'theirs')), 'hooks of the repository do not run');
  });

  it('host / agents / Claude Code implements a task, and later continues as if it had never stopped', {
    timeout,
  }, async () => {
    const platform = repository('acme/tasks', { '.taskmaster/docs/task-1/task.md': '# Task 1: Totals\n' });
    const { url, read } = repository('acme/api', { 'README.md': 'An API.\n' });
    const spec = {
      taskId: 1,
      service: 'api',
      repositoryUrl: url,
      docsRepositoryUrl: platform.url,
      toolConfig: 'advanced',
    };
    const workspace = join(dir, 'code');
    const calls = [
      ['Read', { file_path: '/workspace/repository/task/task.md' }],
      ['mcp__tools__memory_create_entities', { entities: [] }],
      ['mcp__filesystem__write_file', { path: '/workspace/repository/prices.txt', content: '1 1' }],
      ['Bash', { command: 'echo "console.log(1 + 1)" > total.js && node total.js' }],
    ] as const;
    script(/Implement task 1/, calls, 'It adds up.');
    const first = await run(spec, {}, workspace);
    assert.equal(first.code, 0, first.output);
    assert.equal(LastPrSchema.parse(JSON.parse(first.left)).title, 'Task 1: Totals');
    assert.equal(read('show', `${BRANCH}:total.js`), 'console.log(1 + 1)');
    assert.equal(read('show', `${BRANCH}:prices.txt`), '1 1', 'the file server of the image wrote it');
    const { progress, lastMessage } = readOutput(first.output);
    assert.deepEqual([progress.toolCalls, progress.promptTokens, lastMessage], [4, 100, 'It adds up.']);

    const more = { ...spec, continueSession: true, contextVersion: 2, promptModification: 'Add taxes.' };
    script(/Add taxes/, [['Bash', { command: 'echo "console.log(2)" >> total.js' }]], 'Taxes too.');
    const next = await run(more, { run: runNamed('later') }, workspace);
    assert.equal(next.code, 0, next.output);
    assert.equal(read('show', `${BRANCH}:total.js`), 'console.log(1 + 1)\nconsole.log(2)');
    assert.equal(readOutput(next.output).progress.session, progress.session);
    assert.match(JSON.stringify(model.getLastRequest()?.body), /It adds up\./);
  });

  it('host / agents / Claude Code ends with the error of the gateway that refuses it', async () => {
    const { url } = repository('acme/poor', { '.taskmaster/tasks/tasks.json': '{}' });
    const error = { message: 'This run has spent its budget.', type: 'invalid_request_error' };
    model.clearFixtures().on({}, { status: 402, error });
    const { code, output } = await run({ repositoryUrl: url, sourceBranch: 'main' });
    assert.equal(code, 1, output);
    assert.match(output, /^run: failed: the agent ended with an error: .*spent its budget.* Nothing was changed$/m);
  });

  it('host / agents / pi implements a task', async () => {
    const platform = repository('acme/tasks-of-pi', { '.taskmaster/docs/task-1/task.md': '# Task 1: Sums\n' });
    const { url, read } = repository('acme/api-of-pi', { 'README.md': 'An API.\n' });
    script(
      /# Task 1 of pi[\s\S]*Implement task 1/,
      [['write', { path: 'sum.js', content: '1;\n' }]],
      'Sums are there.',
    );
    const spec = { taskId: 1, service: 'pi', repositoryUrl: url, docsRepositoryUrl: platform.url };
    const { code, output, left } = await run(spec, { agent: 'pi', model: 'any' });
    assert.equal(code, 0, output);
    assert.equal(LastPrSchema.parse(JSON.parse(left)).body, 'Sums are there.');
    assert.equal(read('show', `${BRANCH}:sum.js`), '1;');
    const { lastTool, lastMessage } = readOutput(output);
    assert.deepEqual([lastTool, lastMessage], ['write', 'Sums are there.']);
  });
});

function readOutput(text: string) {
  const output = new AgentOutput();
  const actions = text.split('\n').flatMap((line) => output.push(line));
  return {
    progress: output.progress,
    lastTool: actions.findLast((action) => action.kind === 'call')?.tool,
    lastMessage: actions.findLast((action) => action.kind === 'message')?.text,
  };
}
