import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { deriveRunBranch } from '../../../../../../../agents/runs/run-branch.ts';
import { runCli } from '../../../../../../../daemon/commands/cli/cli.ts';
import { RunRequestSchema } from '../../../../../../../protocols/api/run.ts';
import { fakeTerminal } from '../../fake-terminal.ts';
import { RUN_RENDERED, RUN_WANTED, RUNS } from '../../fixture-work.ts';
import { json, operatorServer, temporaryFolder } from '../../operator-server.ts';

/** A checkout on the branch `work`, as a person has it. */
async function checkout(t: TestContext): Promise<string> {
  const dir = await temporaryFolder(t);
  const git = (...args: string[]) => execFileSync('git', args, { cwd: dir, stdio: 'ignore' });
  git('init', '--initial-branch=work');
  git('remote', 'add', 'origin', 'https://github.com/acme/projects.git');
  git('config', 'github.user', 'octocat');
  await mkdir(join(dir, '_projects/trader/.taskmaster/tasks'), { recursive: true });
  await writeFile(join(dir, '_projects/trader/.taskmaster/tasks/tasks.json'), '{}');
  return dir;
}

async function called(t: TestContext, argv: readonly string[], cwd: string) {
  let body = '';
  let isRendered = false;
  const { socket } = await operatorServer(t, {
    '/v1/runs/render': (request, response, text) => {
      isRendered = true;
      json(RUN_RENDERED)(request, response, text);
    },
    '/v1/runs/want': (request, response, text) => {
      body = text;
      json(RUN_WANTED)(request, response, text);
    },
  });
  const terminal = fakeTerminal({ cwd, env: { USER: 'ada' } });
  const code = await runCli([...argv, '--socket', socket], terminal);
  return { code, terminal, isRendered, asked: body === '' ? undefined : RunRequestSchema.parse(JSON.parse(body)) };
}

suite('cli / runs at work', () => {
  const [running] = RUNS;

  test('suspend and its like tell the session of the run', async (t) => {
    for (const [verb, order] of Object.entries({ suspend: 'pause', resume: 'resume', cancel: 'cancel' })) {
      let told: unknown;
      const { socket } = await operatorServer(t, {
        '/v1/runs': json(RUNS.slice(0, 1)),
        '/v1/sessions/order': (request, response, text) => {
          told = JSON.parse(text);
          json({ order, eventId: running?.eventId, slots: [running?.slot] })(request, response, text);
        },
      });
      const terminal = fakeTerminal({ env: { USER: 'ada' } });
      const code = await runCli(['runs', verb, running?.run.slice(-6) ?? '', '--socket', socket], terminal);
      assert.equal(code, 0, terminal.err());
      assert.deepEqual(told, { id: running?.eventId, slot: running?.slot, order, by: 'ada' });
      assert.equal(await runCli(['runs', verb, 'none', '--socket', socket], fakeTerminal({})), 3);
    }
  });

  test('logs come as they are said; jobs logs is the same', async (t) => {
    const asked: string[] = [];
    const { socket } = await operatorServer(t, {
      '/v1/runs/logs': (request, response) => {
        asked.push(new URL(request.url ?? '', 'http://localhost').search);
        response.write('run: claude begins\n');
        response.end('I look.\n');
      },
    });
    for (const group of ['runs', 'jobs']) {
      const terminal = fakeTerminal({});
      const code = await runCli([group, 'logs', '-f', '3f2a', '--socket', socket], terminal);
      assert.deepEqual([code, terminal.out()], [0, 'run: claude begins\nI look.\n'], terminal.err());
    }
    assert.deepEqual(asked, Array(2).fill('?run=3f2a&follow=true&raw=false'));
  });
});

suite('cli / task', () => {
  test('docs: from a checkout', async (t) => {
    const line = ['task', 'docs', '--working-directory', '_projects/trader', '--model', 'opus'];
    const { code, terminal, asked } = await called(t, line, await checkout(t));
    assert.equal(code, 0, terminal.err());
    assert.match(terminal.out(), /^run:\S+ will write to feature/);
    assert.deepEqual(asked, {
      by: 'ada',
      task: {
        kind: 'docs',
        spec: {
          repositoryUrl: 'https://github.com/acme/projects.git',
          workingDirectory: '_projects/trader',
          sourceBranch: 'work',
          model: 'opus',
          githubUser: 'octocat',
        },
      },
    });
  });

  test('with --dry-run nothing is requested, and everything shown', async (t) => {
    const { code, terminal, asked, isRendered } = await called(
      t,
      ['task', 'docs', '--dry-run'],
      join(await checkout(t), '_projects/trader'),
    );
    assert.deepEqual([code, asked, isRendered], [0, undefined, true], terminal.err());
    for (const name of Object.keys(RUN_RENDERED.files)) assert.ok(terminal.out().includes(`==> /config/${name} <==`));
  });

  test('docs: called from a folder of the checkout, it means that folder', async (t) => {
    const { code, asked } = await called(t, ['task', 'docs'], join(await checkout(t), '_projects/trader'));
    assert.equal(code, 0);
    assert.equal(asked?.task.spec.workingDirectory, '_projects/trader');
  });

  test('code: folders and branches as people name them', async (t) => {
    const platform = ['--repo', 'https://github.com/acme/platform'];
    const line = ['task', 'code', '1', '--service', 'trader', ...platform, '--working-directory', './my docs/trader/'];
    const { code, terminal, asked } = await called(
      t,
      [...line, '--target-branch', 'feature/añadir-pagos'],
      await temporaryFolder(t),
    );
    assert.equal(code, 0, terminal.err());
    assert.ok(asked?.task.kind === 'code');
    const { workingDirectory, targetBranch } = asked.task.spec;
    assert.deepEqual([workingDirectory, targetBranch], ['my docs/trader', 'feature/añadir-pagos']);
  });

  test('code: a subtask of a tag has a branch of its own', async (t) => {
    const line = ['task', 'code', '3.10', '--tag', 'mobile', '--service', 'app', '--repo', 'https://github.com/a/b'];
    const { asked } = await called(t, line, await temporaryFolder(t));
    assert.equal(asked && deriveRunBranch(asked.task, ''), 'feature/task-mobile-3.10-implementation');
  });

  test('code: a flag that is missing is named', async (t) => {
    const line = ['task', 'code', '1', '--repo', 'https://github.com/acme/platform'];
    const { code, terminal } = await called(t, line, await temporaryFolder(t));
    assert.equal(code, 2);
    assert.match(terminal.err(), /--service is required/);
  });

  test('docs: without tasks it says where it looked, and asks nobody', async (t) => {
    const { code, terminal, asked } = await called(t, ['task', 'docs'], await checkout(t));
    assert.deepEqual([code, asked], [2, undefined]);
    assert.match(terminal.err(), /\.taskmaster\/tasks\/tasks\.json was not found in .*--working-directory/);
  });

  test('code: the shortest command', async (t) => {
    const platform = 'git@github.com:5dlabs/platform.git';
    const line = ['task', 'code', '1', '--service', 'trader', '--repo', platform, '--github-user', 'swe-1-5dlabs'];
    const { code, terminal, asked } = await called(t, line, await temporaryFolder(t));
    assert.equal(code, 0, terminal.err());
    assert.ok(asked?.task.kind === 'code');
    const { taskId, service, docsRepositoryUrl, repositoryUrl, githubUser } = asked.task.spec;
    assert.deepEqual([taskId, service, githubUser], [1, 'trader', 'swe-1-5dlabs']);
    assert.deepEqual([docsRepositoryUrl, repositoryUrl], [platform, platform]);
  });

  test('code: lists and variables', async (t) => {
    const more = ['--env', 'A=1,B=x=y', '--env-from-secrets', 'KEY:trader:api-key', '--local-tools', 'fs,git'];
    const platform = ['--docs-repository-url', 'https://github.com/acme/platform'];
    const line = ['task', 'code', '2', '--service', 'trader', ...platform, ...more];
    line.push('--target-branch', 'release/2');
    const { asked } = await called(t, line, await temporaryFolder(t));
    assert.ok(asked?.task.kind === 'code');
    const { env, envFromSecrets, localTools, githubUser, targetBranch, docsRepositoryUrl } = asked.task.spec;
    assert.equal(docsRepositoryUrl, platform[1]);
    assert.equal(targetBranch, 'release/2');
    assert.deepEqual([env, localTools, githubUser], [{ A: '1', B: 'x=y' }, ['fs', 'git'], 'acme']);
    assert.deepEqual(envFromSecrets, [{ name: 'KEY', secretName: 'trader', secretKey: 'api-key' }]);
  });

  const refused = [
    [['1', '--repo', 'https://github.com/a/b'], /--service/],
    [['1', '--service', 'x'], /--repo is required/],
    [['3.2.1', '--service', 'x', '--repo', 'https://github.com/a/b'], /the task/],
    [['3.0', '--service', 'x', '--repo', 'https://github.com/a/b'], /the subtask/],
    [['1', '--service', 'x', '--repo', 'https://github.com/a/b', '--tag', '../x'], /error: --tag /],
    [['one', '--service', 'x', '--repo', 'https://github.com/a/b'], /the task/],
    [['1', '--service', 'x', '--repo', 'somewhere'], / --repo [^;]*git URL/],
    [['1', '--service', 'x', '--repo', 'https://github.com/a/b', '--working-directory', '../x'], /--working-directory/],
    [['1', '--service', 'x', '--repo', 'https://github.com/a/b', '--env', 'A'], /--env takes NAME=VALUE/],
  ] as const;
  for (const [argv, problem] of refused) {
    test(`code ${argv.join(' ')}: is refused`, async (t) => {
      const { code, terminal, asked } = await called(t, ['task', 'code', ...argv], await temporaryFolder(t));
      assert.deepEqual([code, asked], [2, undefined]);
      assert.match(terminal.err(), problem);
    });
  }
});

suite('cli / runs', () => {
  test('--all and -o name', async (t) => {
    const { socket, asked } = await operatorServer(t, { '/v1/runs': json(RUNS) });
    const terminal = fakeTerminal();
    assert.equal(await runCli(['runs', '--all', '--socket', socket, '-o', 'name'], terminal), 0);
    assert.deepEqual(asked, ['GET /v1/runs?all=true']);
    assert.equal(terminal.out(), RUNS.map(({ run }) => `${run}\n`).join(''));
  });
});
