import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../../../../../daemon/adapters/git/snapshots.ts';
import { resolveImage } from '../../../../../../daemon/adapters/sandbox/workspace/jobs/images.ts';
import { selectOfficialImage } from '../../../../../../daemon/adapters/sandbox/workspace/packages/official-image.ts';
import { readRepositorySettings } from '../../../../../../protocols/repositories/read-repository-settings.ts';

const DIGEST = `@sha256:${'a'.repeat(64)}`;
const ALLOWED = [
  ['docker.io/library/*', 'node:22', true],
  ['docker.io/library/*', `index.docker.io/library/node${DIGEST}`, true],
  ['docker.io/library/*', 'acme/node', false],
  ['docker.io/library/*', 'docker.io.evil.test/library/node', false],
  ['postgres', 'postgres:18-alpine', true],
  ['postgres', 'postgres-evil', false],
  ['postgres:18', 'postgres:18.1', false],
  ['postgres:18*', `postgres:18.1${DIGEST}`, true],
  ['ghcr.io/acme/*', 'ghcr.io/acme/a/b:1', true],
  ['ghcr.io/acme/*', 'ghcr.io/acme-evil/a', false],
  ['*.acme.test/*', 'registry.acme.test/tests', true],
  ['*.acme.test/*', 'evil.test/a.acme.test/tests', false],
  ['localhost:5000/*', 'localhost:5000/tests', true],
  ['*', 'evil.test/a', true],
] as const;
for (const [pattern, image, isAllowed] of ALLOWED) {
  test(`sandbox / images / ${pattern} ${isAllowed ? 'allows' : 'denies'} ${image}`, () => {
    const resolve = () => resolveImage(image, { images: [pattern] });
    if (isAllowed) assert.doesNotThrow(resolve);
    else assert.throws(resolve, { code: 'sandbox-unavailable' });
  });
}

test('sandbox / images / a mirror replaces only Docker Hub', () => {
  const resolve = (image: string) => resolveImage(image, { images: ['*'], mirror: 'mirror.test/hub' });
  assert.deepEqual(['node:22', 'acme/a', 'ghcr.io/acme/a'].map(resolve), [
    'mirror.test/hub/library/node:22',
    'mirror.test/hub/acme/a',
    'ghcr.io/acme/a',
  ]);
});

const DJANGO = { 'requirements.txt': '', 'a.py': '', 'web/package.json': '{}', 'web/a.js': '', 'web/b.js': '' };
const RELEASE = `<maven.compiler.release>\${jdk}</maven.compiler.release>`;
const toPom = (properties: string) => `<project><properties>${properties}</properties></project>`;
const requiring = (range: string) => ({ 'pyproject.toml': `[project]\nrequires-python = "${range}"\n`, 'a.py': '' });
const OFFICIAL: readonly (readonly [image: string, files: Record<string, string>, focus?: string])[] = [
  ['node:26', { 'package.json': '{"engines":{"node":">=18"}}', 'a.js': '' }],
  ['node:20', { '.nvmrc': 'v20.11.0\n', 'a.ts': '' }],
  ['python:3.15', DJANGO],
  ['node:26', DJANGO, 'web/a.js'],
  ['python:3.11', { '.python-version': '3.11.4\n', 'a.py': '' }],
  ['python:3.15', requiring('>=3.14')],
  ['python:3.17', requiring('>=3.17')],
  ['python:3.12', requiring('>=3.9,<3.13')],
  ['python:3.12.4', requiring('==3.12.4')],
  ['python:3.16', { '.python-version': '3.16\n', 'a.py': '' }],
  ['node:23', { '.nvmrc': '23\n', 'a.ts': '' }],
  ['node:29', { 'package.json': '{"engines":{"node":">=29.1"}}', 'a.js': '' }],
  ['golang:1.27', { 'a.go': '' }],
  ['golang:1.31', { 'go.mod': 'module a\ngo 1.31.2\n', 'a.go': '' }],
  ['rust:1.100', { 'Cargo.toml': '[package]\nrust-version = "1.85"\n', 'a.rs': '' }],
  ['rust:1.104', { 'Cargo.toml': '[package]\nrust-version = "1.104"\n', 'a.rs': '' }],
  ['golang:1.24', { 'go.mod': 'module a\ngo 1.23.1\ntoolchain go1.24.2\n', 'a.go': '', 'package.json': '{}' }],
  ['golang:1.21', { 'go.mod': 'module a\ngo 1.16\n', 'a.go': '' }],
  ['rust:1.85', { 'Cargo.toml': '', 'rust-toolchain.toml': '[toolchain]\nchannel = "1.85"\n', 'a.rs': '' }],
  ['rust:1', { 'Cargo.toml': '', 'rust-toolchain': 'stable\n', 'a.rs': '' }],
  ['maven:3-eclipse-temurin-17', { 'pom.xml': '<project/>', '.java-version': '17\n', 'A.java': '' }],
  ['maven:3.10-eclipse-temurin-25', { 'pom.xml': '<project/>', 'A.java': '' }],
  ['maven:3.10-eclipse-temurin-25', { 'pom.xml': toPom(`<jdk>17</jdk>${RELEASE}`), 'A.java': '' }],
  ['maven:3.10-eclipse-temurin-25', { 'pom.xml': toPom(`<jdk>\${jdk}</jdk>${RELEASE}`), 'A.java': '' }],
  ['maven:3-eclipse-temurin-29', { 'pom.xml': toPom(`<jdk>\${next}</jdk><next>29</next>${RELEASE}`), 'A.java': '' }],
  ['maven:3-eclipse-temurin-27', { 'pom.xml': toPom('<jdk>27</jdk>'), 'a/pom.xml': toPom(RELEASE) }, 'a/A.java'],
  [
    'maven:3-eclipse-temurin-28',
    { 'pom.xml': toPom(`<jdk>21</jdk>${RELEASE}`), 'a/pom.xml': toPom('<jdk>28</jdk>') },
    'a/A.java',
  ],
  ['gradle:jdk25', { 'build.gradle': '', 'A.java': '' }],
  ['gradle:jdk25', { 'build.gradle': '', '.java-version': '13\n', 'A.java': '' }],
  ...Object.entries({ '7.6.4': 17, '8.14.3': 21, '9.0.0': 21, '9.1.0': 25, '10.0': 25 }).map(
    ([gradle, jdk]): [string, Record<string, string>] => [
      `gradle:jdk${jdk}`,
      {
        'build.gradle': "sourceCompatibility = '17'",
        'gradle/wrapper/gradle-wrapper.properties': `distributionUrl=https\\://gradle.test/gradle-${gradle}-bin.zip\n`,
        'A.java': '',
      },
    ],
  ),
  ['gradle:jdk29', { 'build.gradle': 'kotlin { jvmToolchain(29) }', 'A.java': '' }],
  ['buildpack-deps:bookworm', { Gemfile: '', 'a.rb': '' }],
];
for (const [image, texts, focus] of OFFICIAL) {
  test(`sandbox / images / ${Object.keys(texts)}${focus ? ` for ${focus}` : ''} gets ${image}`, async () => {
    const read: Snapshot['read'] = async (files) => new Map(files.map(({ path }) => [path, texts[path] ?? '']));
    const snapshot = { files: Object.keys(texts).map((path) => ({ path })), read } as unknown as Snapshot;
    assert.equal(await selectOfficialImage(snapshot, focus), image);
  });
}

test('sandbox / images / services are read as a list, alone or by name, and a password excludes no file', () => {
  const service = '{ image: postgres:18, port: 5432, env: { POSTGRES_PASSWORD: "!a", N: 1 } }';
  for (const value of [`[${service}]`, service, `{ db: ${service} }`]) {
    const { settings, problems, lacksExclusions } = readRepositorySettings(`services: ${value}\n`);
    const env = { POSTGRES_PASSWORD: '!a', N: '1' };
    assert.deepEqual(
      [settings.services, problems, lacksExclusions],
      [[{ image: 'postgres:18', port: 5432, env, args: [], user: 999 }], [], undefined],
    );
  }
});

test('sandbox / images / a mistake in an image or a service is named', () => {
  const { problems } = readRepositorySettings('image: Ruby 3\nservices:\n  - image: redis\n    user: 0\n');
  assert.deepEqual(problems.map((each) => /image|port|user/.exec(each)?.[0]).sort(), ['image', 'port', 'user']);
});
