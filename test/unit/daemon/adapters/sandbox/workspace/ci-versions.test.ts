import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../../../../../daemon/adapters/git/snapshots.ts';
import { selectOfficialImage } from '../../../../../../daemon/adapters/sandbox/workspace/packages/official-image.ts';

type Files = Readonly<Record<string, string>>;

const CI = '.github/workflows/ci.yml';
const NODE = { 'package.json': '{"engines":{"node":">= 18"}}', 'a.js': '' };
const PYTHON = { 'pyproject.toml': '[project]\nrequires-python = ">=3.9"\n', 'a.py': '' };
const GO = { 'go.mod': 'module a\ngo 1.22.3\n', 'a.go': '' };
const RUST = { 'Cargo.toml': '[package]\nname = "a"\n', 'a.rs': '' };
const JAVA = { 'pom.xml': '<project/>', 'A.java': '' };

/** A job that passes one input to an action, and runs a command. */
const toJob = (id: string, input: string, run: string, more = '') => `
  ${id}:
    runs-on: ubuntu-latest
    ${more}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup@v4
        with:
          ${input}
      - run: ${run}`;
const toWorkflow = (...jobs: string[]) => `on: [push, pull_request]\njobs:${jobs.join('')}\n`;
const single = (input: string, run = 'make test') => toWorkflow(toJob('build', input, run));
const toMatrixJob = (input: string, matrix: string) =>
  toJob('build', `${input}: \${{ matrix.version }}`, 'make test', `strategy:\n      matrix:\n        ${matrix}`);
const matrix = (input: string, versions: string) => toWorkflow(toMatrixJob(input, `version: ${versions}`));
const toRustJob = (id: string, tag: string) =>
  `\n  ${id}:\n    steps:\n      - uses: dtolnay/rust-toolchain@${tag}\n      - run: cargo test`;

const INCLUDE = `include:
          - { name: Node 18, version: "18.19" }
          - name: Node 20
            version: 20.11.1`;
const NODE_20 = single('node-version: 20');

const CASES: readonly (readonly [title: string, image: string, files: Files, workflow?: string])[] = [
  ['the newest of a matrix', 'node:22', NODE, matrix('node-version', '[18, 22, 20]')],
  ['a list of series', 'node:20', NODE, matrix('node-version', '\n          - 18.x\n          - 20.x # LTS')],
  ['include', 'node:20', NODE, toWorkflow(toMatrixJob('node-version', INCLUDE))],
  ['a variable', 'node:20', NODE, `env:\n  NODE: '20'\n${single('node-version: ${{ env.NODE }}')}`],
  ['Gitea', 'node:20', { ...NODE, '.gitea/workflows/test.yaml': NODE_20 }],
  ['Forgejo', 'node:20', { ...NODE, '.forgejo/workflows/test.yml': NODE_20 }],
  ['no pin', 'node:20', { 'a.js': '' }, NODE_20],
  ['an alias', 'node:26', NODE, matrix('node-version', "[20, 'lts/*']")],
  ['an exact pin', 'node:24', { ...NODE, '.nvmrc': '24.1.0' }, NODE_20],
  ['a version outside the range', 'node:26', NODE, single('node-version: 16')],
  ['a version without long-term support', 'node:22', NODE, matrix('node-version', '[22, 23]')],
  [
    'a job without tests',
    'node:20',
    NODE,
    toWorkflow(toJob('unit', 'node-version: 20', 'npm test'), toJob('publish', 'node-version: 24', 'npm i npm@latest')),
  ],
  ['a workflow outside the root', 'node:26', { ...NODE, [`vendor/${CI}`]: NODE_20 }],
  ['an invalid workflow beside it', 'node:20', { ...NODE, '.github/workflows/a.yml': 'node-version: [' }, NODE_20],
  ['an oversized workflow', 'node:26', NODE, `${NODE_20}#${'-'.repeat(50_000)}`],
  ['an expression', 'node:26', NODE, matrix('node-version', '${{ fromJSON(needs.list.outputs.versions) }}')],
  ['quoted numbers', 'python:3.10', PYTHON, matrix('python-version', "['3.9', '3.10', 'pypy3.11', '3.14-dev']")],
  ['a number that ends with 0', 'python:3.10', PYTHON, single('python-version: 3.10', 'tox')],
  ['the default among others', 'python:3.15', PYTHON, matrix('python-version', "['3.14', '3.15', '3.16']")],
  ['a future Python', 'python:3.18', PYTHON, single("python-version: '3.18'")],
  ['a future Node', 'node:30', NODE, single('node-version: 30')],
  ['a future JDK', 'maven:3-eclipse-temurin-29', JAVA, single('java-version: 29')],
  ['an exact pin', 'python:3.12', { ...PYTHON, '.python-version': '3.12' }, single("python-version: '3.10'")],
  ['another language', 'python:3.15', PYTHON, NODE_20],
  ['a list of series', 'golang:1.24', GO, matrix('go-version', '[1.23.x, 1.24.x]')],
  ['an alias', 'golang:1', GO, matrix('go-version', '[oldstable, stable]')],
  ['a version below the minimum', 'golang:1.22', GO, single("go-version: '1.21'")],
  ['a version file', 'golang:1.22', GO, single('go-version-file: go.mod')],
  ['an exact pin', 'golang:1.23', { ...GO, '.go-version': '1.23.4' }, single('go-version: stable')],
  ['an input', 'rust:1.85', RUST, single('toolchain: 1.85.0')],
  ['the tag of the action', 'rust:1.80', RUST, toWorkflow(toRustJob('test', '1.80'))],
  ['stable beside the minimum', 'rust:1', RUST, toWorkflow(toRustJob('msrv', '1.80'), toRustJob('test', 'stable'))],
  ['a Cargo that is too old', 'rust:1.100', RUST, single('toolchain: 1.56.0')],
  ['a pinned channel', 'rust:1', { ...RUST, 'rust-toolchain': 'stable' }, single('toolchain: 1.85.0')],
  ['a matrix', 'maven:3-eclipse-temurin-17', JAVA, matrix('java-version', "[8, '11', 17]")],
  ['the old name of 8', 'maven:3-eclipse-temurin-8', JAVA, single('java-version: 1.8', 'mvn -B package')],
  [
    'several lines',
    'gradle:jdk17',
    { 'build.gradle': '', 'A.java': '' },
    single('java-version: |\n            11\n            17', './gradlew build'),
  ],
  ['an exact pin', 'maven:3-eclipse-temurin-11', { ...JAVA, '.java-version': '11' }, single('java-version: 17')],
];

function selectImage(texts: Files): Promise<string> {
  const read: Snapshot['read'] = async (files) => new Map(files.map(({ path }) => [path, texts[path] ?? '']));
  return selectOfficialImage({ files: Object.keys(texts).map((path) => ({ path })), read } as unknown as Snapshot);
}

for (const [title, image, files, workflow] of CASES)
  test(`sandbox / versions of CI / ${title}: ${image}`, async () => {
    assert.equal(await selectImage(workflow === undefined ? files : { ...files, [CI]: workflow }), image);
  });

test('sandbox / versions of CI / a value that is no version selects no image', async () => {
  const values = `['1.85-alpine', '20@sha256:0', '1.24/../evil', 'evil.test/node:20', { toString: 20 }, [20]]`;
  const inputs = {
    'node-version': NODE,
    'python-version': PYTHON,
    'go-version': GO,
    toolchain: RUST,
    'java-version': JAVA,
  };
  for (const [input, files] of Object.entries(inputs))
    assert.equal(await selectImage({ ...files, [CI]: matrix(input, values) }), await selectImage(files), input);
});
