import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { collectRequirements, parsePackageName } from '../../../../daemon/workspace/packages/requirements.ts';

const wantedOf = (path: string, text: string) => collectRequirements([{ path, text }]).wanted;

suite('workspace / Python requirements', () => {
  test('reads requirements files without comments, hashes and options', () => {
    const text = [
      '# for tests',
      '-r base.txt',
      '--index-url https://index.example.org/simple',
      'pytest>=7,<9  # the runner',
      'requests[socks] == 2.31.0 \\',
      '    --hash=sha256:aa',
      'tomli~=2.0; python_version < "3.11"',
      '',
    ].join('\n');
    assert.deepEqual(wantedOf('requirements-dev.txt', text), [
      'pytest>=7,<9',
      'requests[socks] == 2.31.0',
      'tomli~=2.0; python_version < "3.11"',
    ]);
  });

  test('reports packages from elsewhere than an index, and does not request them', () => {
    const text = [
      'secret @ https://example.org/a-secret.whl',
      '-e git+https://example.org/acme/other.git#egg=Other_Thing',
      'https://example.org/a-secret.whl',
      './own',
      'x --index-url=https://example.org/a-secret',
      'pytest',
    ].join('\n');
    const elsewhere = ['secret', 'other-thing', 'x'];
    assert.deepEqual(collectRequirements([{ path: 'requirements.txt', text }]), { wanted: ['pytest'], elsewhere });
  });

  test('reads the dependencies of projects, and their extras and groups for tests', () => {
    const project = [
      '[project]\ndependencies = ["attrs"]',
      '[project.optional-dependencies]\ntest = ["pytest"]\ncuda = ["torch"]',
      '[dependency-groups]\ndev = ["coverage", {include-group = "x"}]',
      '[tool.poetry.dependencies]\npython = "^3.11"\nhttpx = "^0.27"\nown = {path = "../own"}',
      '[tool.poetry.group.test.dependencies]\nrespx = "*"',
    ].join('\n');
    const { wanted, elsewhere } = collectRequirements([{ path: 'api/pyproject.toml', text: project }]);
    assert.deepEqual(wanted, ['attrs', 'pytest', 'coverage', 'httpx', 'respx']);
    assert.deepEqual(elsewhere, ['own']);
    assert.deepEqual(wantedOf('pyproject.toml', '[project'), []);
  });

  test('reads the deps of tox', () => {
    const text = '[testenv]\ndeps =\n    pytest\n    {toxinidir}/x\n    -rrequirements.txt\ncommands = pytest\n';
    assert.deepEqual(wantedOf('tox.ini', text), ['pytest']);
  });

  test('normalises names as pip does', () => {
    assert.deepEqual(['A_b.C >=1', 'a-b-c==1', '-x', ''].map(parsePackageName), [
      'a-b-c',
      'a-b-c',
      undefined,
      undefined,
    ]);
  });
});
