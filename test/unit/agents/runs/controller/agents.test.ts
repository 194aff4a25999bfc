import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { renderRun } from '../../../../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';
import { RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { runNamed } from '../../../../fakes/runs.ts';

const templates = loadTemplates();
const spec = { repositoryUrl: 'https://github.com/acme/api', sourceBranch: 'main', githubUser: 'octocat' };
const task = RunTaskSchema.parse({ kind: 'docs', spec });

/** The command line of an agent that begins, and of one that goes on, as `agent.sh` makes them. */
function commandsOf(agent: string): string[] {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-agent-'));
  try {
    const settings = {
      run: runNamed('x'),
      branch: 'b',
      commitEmail: 'octocat@users.noreply.github.com',
      agent,
      model: 'big one',
      gatewayUrl: 'http://gateway',
    };
    const { files, env } = renderRun(task, settings, { templates });
    // As a Job mounts them.
    for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text, { mode: 0o555 });
    const script = 'source "$CONFIG_DIR/agent.sh"; for i in 1 2; do choose_agent; echo "${command[@]}"; done';
    const places = { CONFIG_DIR: dir, WORKSPACE_DIR: dir, HOME: dir };
    const variables = { PATH: process.env.PATH, ...env, ...places };
    const output = execFileSync('bash', ['-euo', 'pipefail', '-c', script], {
      env: variables,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const isReadOnly = (file: string) => (statSync(join(dir, file)).mode & 0o200) === 0;
    assert.deepEqual(globSync('agent/**', { cwd: dir }).filter(isReadOnly), [], 'the next attempt replaces these');
    return output
      .trimEnd()
      .replaceAll(dir, '/config')
      .replaceAll(env.SESSION_ID ?? '', 'ID')
      .split('\n');
  } finally {
    rmSync(dir, { recursive: true });
  }
}

suite('runs / agents', () => {
  const claude =
    'claude -p --output-format stream-json --verbose --model big one --permission-mode acceptEdits --setting-sources user --settings /config/settings.json --strict-mcp-config --session-id ID';
  const pi = 'pi --mode json -p --provider gateway --model big one --no-extensions --no-skills';
  const codex = [
    'codex exec --json --dangerously-bypass-approvals-and-sandbox --model big one -c model_provider="gateway"',
    '-c model_providers.gateway={name="gateway",base_url="http://gateway/v1",env_key="OPENAI_API_KEY",wire_api="responses",request_max_retries=12}',
  ].join(' ');
  const opencode = 'opencode run --format json --model gateway/big one';
  const qwen = 'qwen --auth-type openai --approval-mode yolo --output-format stream-json --model big one';
  const cases: Record<string, [string, string]> = {
    claude: [claude, claude],
    pi: [pi, `${pi} --continue`],
    codex: [`${codex} -`, `${codex} resume --last -`],
    opencode: [opencode, `${opencode} --continue`],
    qwen: [qwen, qwen],
    'own-agent --flag *': ['own-agent --flag *', 'own-agent --flag *'],
  };
  for (const [agent, commands] of Object.entries(cases)) {
    test(`${agent} is called as its makers say, and goes on where it can`, () =>
      assert.deepEqual(commandsOf(agent), commands));
  }
});
