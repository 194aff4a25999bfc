import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { buildVersionEnv } from '../../../../../../../daemon/adapters/sandbox/workspace/packages/python/git-version.ts';
import { chooseInterpreter } from '../../../../../../../daemon/adapters/sandbox/workspace/packages/python/interpreter.ts';
import { type Files, toProject } from './project.ts';

const runtimes = ['3.11.2', '3.13.0', '3.12.1', '3.11.7', '3.9.18', '3.8.18'].map((version, at) => ({
  kind: 'python' as const,
  version,
  program: `/opt/${version}/bin/python3`,
  isDefault: at === 0,
}));
const requiring = (range: string) => ({ 'pyproject.toml': `[project]\nrequires-python = "${range}"` });
const poetry = (range: string) => ({ 'pyproject.toml': `[tool.poetry.dependencies]\npython = "${range}"` });

const CHOICES: readonly (readonly [Files, string])[] = [
  [{}, '3.11.2'],
  [requiring('>=3.9'), '3.11.2'],
  [requiring('>=3.12'), '3.12.1'],
  [requiring('>=3.11.4, <4'), '3.11.7'],
  [requiring('>= 3.8, != 3.11.*, <3.12'), '3.9.18'],
  [requiring('~=3.8.0'), '3.8.18'],
  [requiring('~=3.8'), '3.11.2'],
  [requiring('==3.13.*'), '3.13.0'],
  [poetry('^3.12'), '3.12.1'],
  [poetry('~3.8 || ~3.13'), '3.13.0'],
  [{ 'setup.cfg': '[options]\npython_requires = <3.9' }, '3.8.18'],
  [{ 'api/setup.py': 'setup(python_requires=">=3.13")' }, '3.13.0'],
  [{ ...requiring('>=3.9'), '.python-version': '# ours\n3.13.5\n3.9\n' }, '3.13.0'],
  [{ '.tool-versions': 'python 3.9.1' }, '3.9.18'],
  [{ 'mise.toml': '[tools]\npython = "3.12"' }, '3.12.1'],
  [{ '.python-version': '/opt/3.13.0/bin/python3' }, '3.11.2'],
  [{ '.python-version': 'pypy3.9' }, '3.11.2'],
];

suite('workspace / Python versions', () => {
  for (const [files, version] of CHOICES)
    test(`${JSON.stringify(files)} runs with ${version}`, () => {
      const { runtime, notes } = chooseInterpreter(toProject(files, { runtimes }));
      assert.deepEqual([runtime?.version, notes], [version, []]);
    });

  test('the selected project decides in a monorepo', () => {
    const files = { '.python-version': '3.9', 'api/.python-version': '3.13' };
    assert.equal(chooseInterpreter(toProject(files, { runtimes, selected: ['api'] })).runtime?.version, '3.13.0');
  });

  test('names both versions if none fits', () => {
    const { isSupported, notes } = chooseInterpreter(toProject(requiring('>3.14'), { runtimes }));
    assert.equal(isSupported, false);
    assert.deepEqual(notes, [
      'pyproject.toml requires Python >3.14, but the tests run with Python 3.11.2. Install that version on this machine, for example with `uv python install 3.14`.',
    ]);
  });

  test('stays within the supported range if the pinned version is missing', () => {
    const choice = chooseInterpreter(toProject({ ...requiring('>=3.12'), '.python-version': '3.14' }, { runtimes }));
    assert.equal(choice.isSupported, true);
    assert.match(
      choice.notes.join(),
      /^\.python-version requires Python 3\.14, but the tests run with Python 3\.12\.1/,
    );
  });

  test('gives build back ends the version only if they take it from git', () => {
    const files = { 'pyproject.toml': '[build-system]\nrequires = ["hatchling", "hatch-vcs"]' };
    assert.equal(buildVersionEnv(toProject(files, { version: '2.3.0' })).SETUPTOOLS_SCM_PRETEND_VERSION, '2.3.0');
    assert.deepEqual(buildVersionEnv(toProject(requiring('>=3.9'), { version: '1.0' })), {});
  });
});
