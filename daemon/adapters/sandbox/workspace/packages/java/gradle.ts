import { posix } from 'node:path';
import { selectJavaModule } from '#protocols/repositories/java-modules.ts';
import type { InstallSession } from '../../registries/session.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import type { Dependency, Project } from '../ecosystem.ts';
import { type BuildOutcome, type BuildTarget, describeCause } from './build.ts';

const GRADLE_HOME = `${PACKAGES_DIR}/gradle`;
/** Its caches would carry the output of the base into a run of the head. */
export const GRADLE_ENV = {
  GRADLE_USER_HOME: GRADLE_HOME,
  GRADLE_OPTS: ['daemon', 'caching', 'configuration-cache'].map((name) => `-Dorg.gradle.${name}=false`).join(' '),
};
/** For every run. By default, Gradle omits the message of a failure, and fails in each project without the selected class. */
const TEST_SETTINGS = `allprojects { tasks.withType(Test).configureEach {
  testLogging.exceptionFormat = 'full'
  filter.failOnNoMatchingTests = false
} }`;
const DOWNLOAD_SCRIPT = '/tmp/download.gradle';
/** Resolves the dependencies of the tests, and of a coverage report after them, without running a test. */
const SKIP_TESTS = `allprojects { each -> tasks.withType(Test).configureEach { doFirst {
  it.classpath.files
  each.configurations.findByName('jacocoAnt')?.files
  throw new StopExecutionException()
} } }`;
/** Puts the installed Gradle where the wrapper failed to unpack its own, so that any command with the wrapper works. */
const ADOPT_INSTALLED = `home=$(dirname "$(dirname "$(readlink -f "$(command -v gradle)")")")
ls "$home"/lib/gradle-launcher-*.jar || exit 1
for lock in ${GRADLE_HOME}/wrapper/dists/*/*/*.zip.lck; do
  [ -e "\${lock%.lck}.ok" ] || { ln -s "$home" "$(dirname "$lock")/gradle" && : > "\${lock%.lck}.ok"; }
done`;
const DOWNLOAD_FAILURE = /^\s+at org\.gradle\.wrapper\.Install\b/m;

/** Downloads what `gradle --offline test` needs. */
export async function installWithGradle(
  session: InstallSession,
  project: Project,
  { root, module, env }: BuildTarget,
  updatesLocks: boolean,
): Promise<BuildOutcome> {
  await session.write(`${GRADLE_HOME}/init.d/tests.gradle`, TEST_SETTINGS);
  await session.write(DOWNLOAD_SCRIPT, SKIP_TESTS);
  const has = (path: string) => project.has(posix.join(root, path));
  const argv = [
    ...(has('gradlew') ? ['sh', './gradlew'] : ['gradle']),
    ...['--quiet', '--continue', '--init-script', DOWNLOAD_SCRIPT, ...(updatesLocks ? ['--write-locks'] : [])],
    ...selectJavaModule('gradle', module ?? ''),
    'test',
  ];
  const run = () => session.run(argv, { folder: root, env });
  const describe = ({ ok, output }: { readonly ok: boolean; readonly output: string }) =>
    ok ? undefined : describeCause('gradle', root, output, output.search(/^FAILURE: /m));
  const first = await run();
  if (first.ok || !DOWNLOAD_FAILURE.test(first.output)) return { problem: describe(first) };
  const { version, host } = readWrapper(project, root);
  const cause = `Gradle${version ? ` ${version}` : ''} cannot be downloaded from ${host ?? "the wrapper's host"}`;
  const adopted = await session.run(['sh', '-c', ADOPT_INSTALLED]);
  const installed = /gradle-launcher-([\w.-]+)\.jar/.exec(adopted.output)?.[1];
  if (!adopted.ok) return { problem: `${cause}. Install that version on this machine. ${describe(first)}` };
  return { problem: describe(await run()), note: `${cause}, so the installed Gradle ${installed} is used.` };
}

/** Returns the release of Gradle that the wrapper of a build downloads, and from where. */
export function readWrapper(project: Project, root: string): { readonly version?: string; readonly host?: string } {
  const properties = project.text(posix.join(root, 'gradle/wrapper/gradle-wrapper.properties')) ?? '';
  const url = URL.parse(/^distributionUrl *= *(\S+)/m.exec(properties)?.[1]?.replaceAll('\\', '') ?? '');
  return { version: /gradle-(\d[\d.]{0,10})-/.exec(url?.pathname ?? '')?.[1], host: url?.host };
}

export function parseGradle(text: string): Dependency[] {
  return [...text.matchAll(/["']([\w-]+\.[\w.-]+:[\w.-]+)(?::([^"'\s]+))?["']/g)].map(([, name = '', version = '']) => [
    name,
    version,
  ]);
}
