import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Project } from '../../../../../../daemon/adapters/sandbox/workspace/packages/ecosystem.ts';
import { explainJdk, selectJdk } from '../../../../../../daemon/adapters/sandbox/workspace/packages/java/jdk.ts';

function makeProject(files: Readonly<Record<string, string>>): Project {
  const runtimes = ['17.0.2', '25.0.1', '21.0.4', '1.8.0'].map(
    (version, at) => ({ kind: 'java', version, program: 'java', isDefault: at === 0 }) as const,
  );
  const paths = Object.keys(files);
  return { paths, manifests: [], runtimes, has: (path) => path in files, text: (path) => files[path] };
}
const toProperty = (version: number) =>
  `<properties><maven.compiler.release>${version}</maven.compiler.release></properties>`;
const toRelease = (version: number, before = '') => `<project>${before}${toProperty(version)}</project>`;
const PROFILES = `<profiles><profile>${toProperty(25)}</profile></profiles>`;
const PLUGIN = '<plugins><plugin><configuration><release> 21 </release></configuration></plugin></plugins>';

test('JDK / the default is used if it fits, else the oldest one that does', () => {
  for (const [files, expected] of [
    [{ 'pom.xml': toRelease(8) }, '17.0.2'],
    [{ 'pom.xml': toRelease(19) }, '21.0.4'],
    [{ 'pom.xml': `<project>${PROFILES}</project>` }, '17.0.2'],
    [{ 'pom.xml': toRelease(19, `<!-- ${toProperty(25)} -->${PROFILES}`) }, '21.0.4'],
    [{ 'pom.xml': `<project><build>${PLUGIN}</build></project>` }, '21.0.4'],
    [{ 'pom.xml': toRelease(8), '.java-version': '1.8\n' }, '1.8.0'],
    [{ 'fee/build.gradle.kts': 'languageVersion = JavaLanguageVersion.of(25)' }, '25.0.1'],
  ] as const)
    assert.equal(selectJdk(makeProject(files), 'fee')?.version, expected);
});

test('JDK / one that does not fit is named', () => {
  const note = explainJdk(makeProject({ 'pom.xml': toRelease(26) }), '');
  assert.match(note ?? '', /^pom\.xml requires JDK 26, but the tests run with JDK 17\.0\.2\./);
  assert.match(explainJdk(makeProject({}), '', 'Unsupported class file major version 61') ?? '', /JDK 17\.0\.2/);
  assert.equal(explainJdk(makeProject({}), '', 'Could not resolve'), undefined);
});
