// The README's two commands, on a machine that differs from a developer's in every way that has broken them.
import assert from 'node:assert/strict';
import { globSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { needTool } from './need.ts';
import { type Newcomer, newcomer, type Running, startTyped } from './newcomer.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const NOBODY = 65_534;
const SHIFT_S = 2 * 365 * 86_400;
const LOCALE = 'tr_TR.UTF-8';
/** For the installation of packages, or all tests, with a fifth of a slow machine. */
const LONG = { timeout: 1_800_000 };

describe('a newcomer', { timeout: 3 * LONG.timeout }, () => {
  let home: string;
  let project: string;
  let user: Newcomer;
  let shiftedDate: readonly string[];

  before(() => {
    for (const tool of ['cc', 'faketime', '/usr/share/i18n/locales'] as const) needTool(tool);
    home = mkdtempSync('/var/tmp/mindmesh-newcomer-');
    project = join(home, 'My Projects', 'mindmesh main');
    mkdirSync(project, { recursive: true });
    runProgram('git', ['-c', 'safe.directory=*', '-C', ROOT, 'archive', `--output=${home}/main.tar`, 'HEAD']);
    runProgram('tar', ['-xf', `${home}/main.tar`, '-C', project]);
    runProgram('localedef', ['-i', 'tr_TR', '-f', 'UTF-8', join(home, LOCALE)]);
    const { env, tmp } = newcomer(join(home, 'var/folders/zz/zyxvpxvq6csfxvn_n0000000000000'));
    const { npm_config_cache: _cache, npm_config_userconfig: _config, XDG_RUNTIME_DIR: _run, ...kept } = env;
    const account = { HOME: home, USER: 'nobody', LOGNAME: 'nobody' };
    const place = { TZ: 'Pacific/Chatham', LANG: LOCALE, LC_ALL: LOCALE, LOCPATH: home };
    const registry = runProgram('npm', ['config', 'get', 'registry']).trim();
    user = { tmp, env: { ...kept, ...account, ...place, npm_config_registry: registry } };
    const [library] = globSync('/usr/lib/*/faketime/libfaketime.so.1');
    const [source, shim] = [join(import.meta.dirname, 'shift-file-times.c'), join(home, 'shim.so')];
    runProgram('cc', ['-shared', '-fPIC', '-Wall', '-Werror', `-DSHIFT_S=${SHIFT_S}`, '-o', shim, source, '-ldl']);
    const faketime = [`FAKETIME=+${SHIFT_S}`, 'FAKETIME_DONT_FAKE_MONOTONIC=1', 'NO_FAKE_STAT=1'];
    shiftedDate = ['env', `LD_PRELOAD=${shim}:${library}`, ...faketime];
    runProgram('chown', ['-R', `${NOBODY}:${NOBODY}`, home]);
  });
  after(() => rmSync(home, { recursive: true, force: true }));

  const type = (...command: readonly string[]): Running =>
    startTyped('setpriv', [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups', ...command], user, project);

  async function assertDemo(demo: Running): Promise<void> {
    await demo.says(/Press Ctrl-C to stop\./, LONG.timeout);
    assert.match(demo.stdout(), /Script injection through the pull request title/);
    await demo.ctrlC();
    assert.deepEqual(
      readdirSync(user.tmp).filter((name) => name.startsWith('mindmesh-dev-')),
      [],
    );
  }

  // With today's date, because the registry's certificate will have expired in two years.
  it('host / newcomer / npm start installs the packages and runs the demo', LONG, () =>
    assertDemo(type('npm', 'start')),
  );

  it('host / newcomer / npm start runs the demo in two years', LONG, async () => {
    const facts =
      '[new Date().getUTCFullYear(), process.getuid(), Intl.DateTimeFormat().resolvedOptions().locale].join()';
    const probe = type(...shiftedDate, 'node', '--print', facts);
    await probe.exitCode();
    const year = new Date(Date.now() + SHIFT_S * 1_000).getUTCFullYear();
    assert.equal(probe.stdout(), `${year},${NOBODY},tr-TR\n`);
    await assertDemo(type(...shiftedDate, 'npm', 'start'));
  });

  it('host / newcomer / npm test passes in two years, beside eight busy processes', LONG, async () => {
    // In one terminal, because Linux may divide the processors between sessions first.
    const busy = 'for _ in 1 2 3 4 5 6 7 8; do (while :; do :; done) & busy="$busy $!"; done';
    const tests = type(...shiftedDate, 'sh', '-c', `${busy}; trap "kill $busy" EXIT; npm test`);
    assert.equal(await tests.exitCode(), 0, tests.stdout() + tests.stderr());
    assert.match(tests.stdout(), /^\d{4,} passed, 0 failed\n.*npm run suite -- integration/ms);
    assert.ok(`${tests.stdout()}${tests.stderr()}`.split('\n').length < 120, tests.stdout());
  });
});
