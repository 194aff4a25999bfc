import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { narrowPython } from '../../../../agents/proof/narrow/python.ts';
import { detectTestSuites } from '../../../../agents/repository/testing/suites.ts';

type Files = Readonly<Record<string, string>>;

const tox = (...lines: string[]) => ({ 'tox.ini': ['[testenv]', ...lines].join('\n') });
const PYTEST = 'python3 -m pytest';
const ONE = 'tests/unit/test_a.py -k test_b -rfE';

/** The files or the configured command, the whole command, and the narrowed one. */
const CASES: Readonly<Record<string, readonly [Files | string, string | undefined, string | undefined]>> = {
  'coverage and its threshold': [
    tox(
      'commands =',
      '  coverage erase',
      '  coverage run -p -m pytest {posargs:tests}',
      '  coverage report --fail-under=100',
    ),
    'coverage erase && coverage run -p -m pytest tests && coverage report --fail-under=100',
    `${PYTEST} ${ONE}`,
  ],
  'pytest-cov and xdist in the options': [
    { 'pyproject.toml': '[tool.pytest.ini_options]\naddopts = [\n  "--cov=app",\n  "-n", "auto",\n]' },
    PYTEST,
    `${PYTEST} tests/unit/test_a.py --no-cov -n0 -k test_b -rfE`,
  ],
  'pytest-cov in pytest.toml': [
    { 'pytest.toml': '[pytest]\naddopts = ["--cov=app"]' },
    PYTEST,
    `${PYTEST} tests/unit/test_a.py --no-cov -k test_b -rfE`,
  ],
  'variables with factors and substitutions': [
    {
      'tox.ini': [
        '[tox]\nenvlist = lint, py{39,312}-django{4,5}\n[base]\nsetenv = TZ = UTC\n[testenv]\nsetenv =',
        '  {[base]setenv}\n  PYTHONPATH = {toxinidir}/src{:}{env:PYTHONPATH:lib}\n  django4: OLD = 1\n  django5,lint: NEW = 1',
        "  !pypy-py312: TEXT = it's {env:TZ}; $(id)\n  SITE = {env_site_packages_dir}\n  cov: RUN = coverage run -m",
        'commands =\n  {env:RUN:} pytest {posargs:{env:ARGS:-q}}\n  cov: coverage report',
      ].join('\n'),
    },
    `TZ=UTC PYTHONPATH="$PWD"/src:lib OLD=1 TEXT='it'\\''s UTC; $(id)' ${PYTEST} -q`,
    `TZ=UTC PYTHONPATH="$PWD"/src:lib OLD=1 TEXT='it'\\''s UTC; $(id)' ${PYTEST} -q ${ONE}`,
  ],
  'variables that refer to each other': [
    tox('setenv =', '  A={env:B}', '  B={env:C}', '  C={env:B}', 'commands = pytest'),
    PYTEST,
    `${PYTEST} ${ONE}`,
  ],
  'variables without usable commands': [
    {
      'setup.cfg':
        '[tox:tox]\n[tool:pytest]\n[testenv]\nsetenv = A=1\ncommands =\n  poetry install\n  poetry run pytest',
    },
    `A=1 ${PYTEST}`,
    `A=1 ${PYTEST} ${ONE}`,
  ],
  'another directory, and a build': [
    tox(
      'changedir = {toxinidir}/tests',
      'setenv = A=1',
      'commands =',
      '  python {toxinidir}/build.py',
      '  pytest unit',
    ),
    `export A=1 && cd tests && python3 ../build.py && ${PYTEST} unit`,
    `export A=1 && cd tests && python3 ../build.py && ${PYTEST} unit/test_a.py -k test_b -rfE`,
  ],
  'a directory outside the working tree': [
    tox('changedir = {envtmpdir}', 'commands = pytest --basetemp={envtmpdir} {toxinidir}/tests'),
    `${PYTEST} ./tests`,
    `${PYTEST} ${ONE}`,
  ],
  'tox.toml': [
    {
      'tox.toml':
        '[env_run_base]\nset_env = { A = "b c", D = { replace = "env", name = "E", default = "f" } }\ncommands = [["pytest", "-m", "not slow", { replace = "posargs", default = ["tests"], extend = true }]]',
    },
    `A='b c' D=f ${PYTEST} -m 'not slow' tests`,
    `A='b c' D=f ${PYTEST} -m 'not slow' ${ONE}`,
  ],
  'unittest in pyproject.toml': [
    {
      'pyproject.toml':
        '[tool.tox]\nlegacy_tox_ini = """\n[testenv]\ncommands = {envpython} -m coverage run -m unittest discover\n"""',
    },
    'python3 -m coverage run -m unittest discover',
    'python3 -m unittest discover -p test_a.py -k test_b',
  ],
  'the command that covers the file, with the values of its options': [
    'mypy . && pytest tests/e2e --slow && uv run pytest --rootdir tests -v tests/unit',
    undefined,
    `uv run pytest --rootdir tests -v ${ONE}`,
  ],
  'a pipe': ['pytest | tee log', undefined, undefined],
  'an unknown runner': [tox('commands = python runtests.py'), 'python3 runtests.py', undefined],
};

function detect(source: Files | string, name: string) {
  const files: Files = {
    'tests/unit/test_a.py': '',
    'tests/e2e/test_c.py': '',
    ...(typeof source !== 'string' && source),
  };
  const facts = { paths: Object.keys(files), text: (path: string) => files[path] };
  const [whole] = detectTestSuites(facts, typeof source === 'string' ? [{ folder: '', command: source }] : []);
  assert.ok(whole);
  return [whole.shown, narrowPython(whole, { path: 'tests/unit/test_a.py', name }, facts)?.shown];
}

suite('developer / proof / Python commands', () => {
  for (const [title, [source, whole = source, narrow]] of Object.entries(CASES))
    test(title, () => assert.deepEqual(detect(source, 'test_b'), [whole, narrow]));

  test('runs the whole file for a name that is not an identifier', () => {
    for (const name of ['', "a'; false; '", '--help'])
      assert.equal(detect('pytest', name)[1], 'pytest tests/unit/test_a.py -rfE');
  });
});
