import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { suite, test } from 'node:test';
import { type RunSettings, renderRun } from '../../../../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { type RunTask, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { runNamed } from '../../../../fakes/runs.ts';
import { assertGolden } from '../../../../support/golden.ts';

const templates = loadTemplates();
const settings: RunSettings = {
  run: runNamed('render'),
  branch: 'feature/task-1-implementation',
  commitEmail: 'octocat@users.noreply.github.com',
  agent: 'claude',
  model: 'opus',
  gatewayUrl: 'http://gateway:8091',
};
const toolsUrl = 'http://tools:3000/mcp';

function docsTask(fields = {}): RunTask {
  const spec = { repositoryUrl: 'https://github.com/acme/api', sourceBranch: 'main', githubUser: 'Octocat' };
  return RunTaskSchema.parse({ kind: 'docs', spec: { ...spec, workingDirectory: '_projects/trader', ...fields } });
}

function codeTask(fields = {}): RunTask {
  const urls = {
    repositoryUrl: 'git@github.com:acme/trader.git',
    docsRepositoryUrl: 'https://github.com/acme/platform',
  };
  return RunTaskSchema.parse({
    kind: 'code',
    spec: { taskId: 1, service: 'trader', githubUser: 'octocat', ...urls, ...fields },
  });
}

const CHANGE = {
  number: 12,
  title: 'Rename --all',
  body: 'It is --every now.',
  base: 'a'.repeat(40),
  head: 'b'.repeat(40),
};

suite('runs / render', () => {
  const cases = {
    docs: [docsTask(), {}],
    'docs-change': [docsTask({ pullRequest: CHANGE }), {}],
    'code-issue': [codeTask({ taskId: 7, issue: { title: 'Totals', body: 'Add them up.' } }), {}],
    'code-minimal': [codeTask({ toolConfig: 'minimal' }), {}],
    'code-default': [
      codeTask({ remoteTools: ['jira_get_issue'], contextVersion: 2, continueSession: true }),
      { toolsUrl },
    ],
    'code-advanced': [
      codeTask({ toolConfig: 'advanced', promptModification: 'Use {{braces}} and "quotes".' }),
      { toolsUrl },
    ],
    'code-pi': [codeTask({ model: 'qwen "3"' }), { agent: 'pi' }],
  } satisfies Record<string, [RunTask, Partial<RunSettings>]>;
  for (const [name, [task, more]] of Object.entries(cases)) {
    test(`${name} matches its golden file`, () => {
      const { files, ...rest } = renderRun(task, { ...settings, ...more }, { templates });
      const scripts = Object.fromEntries(Object.entries(files).map(([file, text]) => [file, text.split('\n')]));
      // What is the same in all of them is in templates/run.
      const own = Object.entries(scripts).filter(([file]) => !/\.(sh|mjs)$/.test(file) && file !== 'known_hosts');
      assertGolden(`runs/${name}`, { ...rest, files: Object.fromEntries(own) });
    });
  }

  test('every script is valid, whatever the task says', () => {
    for (const task of [docsTask(), codeTask({ promptModification: '$(reboot) `reboot` {{> x}}' })]) {
      const { files } = renderRun(task, settings, { templates });
      const scripts = Object.entries(files).filter(([name]) => name.endsWith('.sh'));
      assert.ok(scripts.length >= 5);
      for (const [name, text] of scripts) {
        assert.equal(spawnSync('bash', ['-n'], { input: text, encoding: 'utf8' }).stderr, '', name);
        assert.doesNotMatch(text, /reboot|acme/, name);
      }
    }
  });

  test('a code run starts from its target branch if one is named', () => {
    const { env } = renderRun(codeTask({ targetBranch: 'release/2' }), settings, { templates });
    assert.equal(env.SOURCE_BRANCH, 'release/2');
    assert.equal(renderRun(codeTask(), settings, { templates }).env.SOURCE_BRANCH, undefined);
  });

  test('variables of a task cannot replace those of the run', () => {
    const env = { MODEL: 'other', COLOUR: 'red' };
    const envFromSecrets = ['MODEL', 'GIT_TOKEN', 'ANTHROPIC_AUTH_TOKEN', 'NPM_TOKEN'].map((name) => {
      return { name, secretName: 'some', secretKey: 'key' };
    });
    const order = renderRun(codeTask({ env, envFromSecrets }), settings, { templates });
    assert.equal(order.env.MODEL, 'opus');
    assert.equal(order.env.COLOUR, 'red');
    assert.deepEqual(
      order.envFromSecrets.map(({ name }) => name),
      ['NPM_TOKEN'],
    );
  });

  const broken = {
    'no JSON': '{',
    'a hook without a command': '{"permissions":{"allow":[],"deny":[]},"hooks":{"Stop":[]}}',
  };
  for (const [what, text] of Object.entries(broken)) {
    test(`settings with ${what} are refused: the agent would ignore them all`, () => {
      const render: typeof templates.render = (name, context) =>
        name === 'docs-run/settings.json' ? text : templates.render(name, context);
      assert.throws(
        () => renderRun(docsTask(), settings, { templates: { render } }),
        (error) => hasCode(error, 'template-failed') && /docs-run\/settings\.json/.test(String(error)),
      );
    });
  }

  test('a local tool without a server is refused, one of a configured server is accepted', () => {
    const task = codeTask({ localTools: ['jira_get_issue', 'filesystem_read_file'] });
    assert.throws(
      () => renderRun(task, settings, { templates }),
      (error) => hasCode(error, 'tool-unknown'),
    );
    const localServers = { jira: { command: 'jira-mcp', args: [] } };
    const { files } = renderRun(task, { ...settings, localServers }, { templates });
    const { allow } = JSON.parse(files['settings.json'] ?? '').permissions;
    assert.deepEqual(allow.slice(-2), ['mcp__jira__get_issue', 'mcp__filesystem__read_file']);
    assert.deepEqual(Object.keys(JSON.parse(files['mcp.json'] ?? '').mcpServers), ['filesystem', 'jira']);
  });
});
