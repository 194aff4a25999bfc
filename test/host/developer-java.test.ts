// Maven and Maven Central.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadRepositoryFacts } from '../../agents/develop/developer/context.ts';
import { narrowSuite } from '../../agents/proof/commands.ts';
import { isReportedFailed } from '../../agents/proof/runs.ts';
import { evaluateTestRun } from '../../agents/repository/testing/report.ts';
import { detectTestSuites } from '../../agents/repository/testing/suites.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { never, withBuilds } from './build-world.ts';
import { needTool } from './need.ts';

const toId = (name: string, version = '1', group = 'org.example') =>
  `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>`;
const toPlugin = (name: string, version: string, rest = '') =>
  `<plugin>${toId(`maven-${name}-plugin`, version, 'org.apache.maven.plugins')}${rest}</plugin>`;
const toPom = (body: string) => `<project><modelVersion>4.0.0</modelVersion>${body}</project>`;
const toModule = (name: string, ...required: string[]) =>
  toPom(`<parent>${toId('app')}</parent><artifactId>${name}</artifactId>
    <dependencies>${required.map((id) => `<dependency>${id}</dependency>`).join('')}</dependencies>`);
const ENFORCE = `<executions><execution><goals><goal>enforce</goal></goals>
  <configuration><rules><alwaysFail/></rules></configuration></execution></executions>`;
const FILES = {
  'pom.xml': toPom(`${toId('app')}<packaging>pom</packaging>
    <modules><module>bench</module><module>fee</module><module>bill</module></modules>
    <build><plugins>${toPlugin('resources', '3.3.1')}${toPlugin('compiler', '3.13.0')}${toPlugin('surefire', '3.2.5')}
    ${toPlugin('enforcer', '3.5.0', ENFORCE)}</plugins></build>`),
  'bench/pom.xml': toModule('bench', toId('never-published')),
  'fee/pom.xml': toModule('fee'),
  'fee/src/main/java/Fee.java': 'public class Fee { public static int get() { return 2; } }\n',
  'bill/pom.xml': toModule('bill', toId('fee'), toId('junit', '4.13.2', 'junit')),
  'bill/src/main/java/Bill.java': 'class Bill { static int get() { return Fee.get(); } }\n',
};
const TEST = {
  path: 'bill/src/test/java/BillTest.java',
  name: 'chargesThree',
  code: 'public class BillTest { @org.junit.Test public void chargesThree() { org.junit.Assert.assertEquals(3, Bill.get()); } }\n',
};

test("host / Java / a module's first test runs without other modules and enforcers, against its changed dependency", {
  timeout: 600_000,
}, async () => {
  needTool('mvn');
  await withBuilds(FILES, async ({ open }) => {
    const workspace = await open({ focus: 'bill/src/main/java/Bill.java' });
    const facts = await loadRepositoryFacts(await workspace.baseFiles());
    const { argv } = narrowSuite(detectTestSuites(facts)[0] ?? assert.fail(), TEST, facts) ?? assert.fail();
    const run = async () => evaluateTestRun(await workspace.run({ argv }, never), maskSecrets);
    await workspace.write(TEST.path, TEST.code);
    const failing = await run();
    assert.deepEqual(
      [isReportedFailed(TEST, failing), failing.report.installProblem],
      [true, undefined],
      failing.output,
    );
    await workspace.write('fee/src/main/java/Fee.java', FILES['fee/src/main/java/Fee.java'].replace('2', '3'));
    assert.equal((await run()).report.end, 'passed');
  });
});
