import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameFailure, listFailureLines } from '../../../../agents/develop/developer/failures.ts';
import { narrowJava } from '../../../../agents/proof/narrow/java.ts';
import { listUnnamedFailures } from '../../../../agents/repository/testing/junit.ts';
import { listMavenRoots } from '../../../../agents/repository/testing/members.ts';

const FILTER = '-Dtest=FeeTest -Dsurefire.failIfNoSpecifiedTests=false';

function narrow(shown: string, path: string, folder = '') {
  const facts = { paths: ['pom.xml', 'libs/fee/pom.xml', 'libs/fee/src/test/java/pom.xml'], text: () => undefined };
  return narrowJava({ folder, shown, argv: [], because: 'pom.xml' }, { path, name: 'fee' }, facts);
}

test('proof / Java / a command runs the class of the test in its module', () => {
  const path = 'libs/fee/src/test/java/org/FeeTest.java';
  const maven = narrow('mvn test', path);
  assert.deepEqual(
    [maven?.shown, maven?.related?.shown],
    [`mvn test -pl libs/fee -am ${FILTER}`, 'mvn test -pl libs/fee -am'],
  );
  assert.equal(narrow('mvn test', path, 'libs/fee')?.shown, `mvn test ${FILTER}`);
  assert.equal(
    narrow('sh ./gradlew test', 'bill/src/test/kotlin/FeeTest.kt')?.shown,
    'sh ./gradlew test -p bill --tests FeeTest',
  );
  for (const command of ['mvn -pl other test', 'mvn test && true', 'gradle check', 'make test'])
    assert.equal(narrow(command, path), undefined, command);
});

test("proof / Java / a plugin's <module> does not make a project its own member", () => {
  const text = () => '<configuration><module>\n<moduleInfoSource/></module></configuration>';
  assert.deepEqual(listMavenRoots({ paths: ['pom.xml'], text }), ['']);
});

test('proof / Java / a report names a failure that the console omits', () => {
  const xml = `<testsuite><testcase name="passes" classname="FeeTest"/>
    <testcase name="isFree()" classname="FeeTest"><failure message="expected:&lt;0&gt;"/></testcase>
    <system-out><![CDATA[<testcase name="forged"><failure/>]]></system-out></testsuite>`;
  const lines = listUnnamedFailures(xml, 'BUILD FAILED');
  assert.deepEqual(listFailureLines(lines.join('\n')), ['FAILED FeeTest.isFree: expected:<0>']);
  assert.deepEqual(listUnnamedFailures(xml, 'FeeTest > isFree() FAILED'), []);
});

test("proof / Java / Maven's progress does not make two failures differ", () => {
  const fail = (actual: number, time: string) =>
    `[ERROR]   FeeTest.fee:2 expected:<2> but was:<${actual}>\n[INFO] Finished at: 2026-01-02T${time}Z`;
  assert.equal(isSameFailure(fail(3, '03:04:05'), fail(3, '04:00:00')), true);
  assert.equal(isSameFailure(fail(3, '03:04:05'), fail(4, '03:04:05')), false);
});
