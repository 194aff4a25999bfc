import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { CARGO_CASES, NPM_CASES, PIP_CASES, PIP_CONF, withFiles } from '../support/package-settings.ts';
import { needTool } from './need.ts';

/** Runs a command that sends no request, without the machine's own settings. */
function run([command = '', ...args]: readonly string[], cwd: string, own: Readonly<Record<string, string>> = {}) {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:pip|npm)_/i.test(name));
  return spawnSync(command, args, { cwd, encoding: 'utf8', env: { ...Object.fromEntries(inherited), ...own } });
}

for (const [title, text, expected] of PIP_CASES)
  test(`package settings / pip agrees on ${title}`, () => {
    needTool('/usr/lib/python3/dist-packages/pip');
    const { stdout, stderr } = withFiles({ [PIP_CONF]: text }, (dir) =>
      run(['python3', '-m', 'pip', 'install', '--help'], dir, {
        XDG_CONFIG_HOME: join(dir, '.config'),
        COLUMNS: '300',
      }),
    );
    if (expected === undefined) assert.match(stdout + stderr, /Configuration file could not be loaded/);
    else assert.equal(/Package Index \(default\s+(\S+)\)/.exec(stdout)?.[1], expected);
  });

for (const [title, text, expected] of NPM_CASES)
  test(`package settings / npm agrees on ${title}`, () => {
    const argv = ['npm', 'config', 'get', 'registry', '--userconfig=own', '--no-update-notifier'];
    assert.equal(withFiles({ own: text }, (dir) => run(argv, dir)).stdout.trim(), expected);
  });

for (const [title, files, expected] of CARGO_CASES)
  test(`package settings / Cargo agrees on ${title}`, () => {
    needTool('cargo');
    withFiles(files, (dir) => {
      const argv = ['cargo', 'metadata', '--offline', '--no-deps', '--format-version=1'];
      const { status, stdout, stderr } = run(argv, join(dir, 'x/a'));
      assert.equal(status, 0, stderr);
      assert.equal(relative(realpathSync(dir), JSON.parse(stdout).workspace_root), expected);
    });
  });
