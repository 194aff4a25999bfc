import { posix } from 'node:path';
import { SANDBOX_HOME } from '../../sandbox/bubblewrap-args.ts';
import { PROXY_PORT } from '../registries/bridge.ts';
import { readJavaAccess } from '../registries/registries.ts';
import { AUTHORITY_FILE } from '../registries/run-session.ts';
import type { InstallSession } from '../registries/session.ts';
import { PACKAGES_DIR } from '../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  findFolders,
  isAtOrBelow,
  limitFolders,
  type Project,
} from './ecosystem.ts';

const GRADLE_FILE = /^(?:gradlew|(?:build|settings)\.gradle(?:\.kts)?)$/;
const TRUST_STORE = '/tmp/registries.p12';
/** The store holds no secret, but must have a password. */
const STORE_PASSWORD = 'changeit';
const JAVA_OPTIONS = [
  `-Djavax.net.ssl.trustStore=${TRUST_STORE} -Djavax.net.ssl.trustStorePassword=${STORE_PASSWORD}`,
  ...['http', 'https'].map((scheme) => `-D${scheme}.proxyHost=127.0.0.1 -D${scheme}.proxyPort=${PROXY_PORT}`),
].join(' ');
const MAVEN_PROXIES = ['http', 'https'].map(
  (scheme) =>
    `<proxy><id>${scheme}</id><protocol>${scheme}</protocol><host>127.0.0.1</host><port>${PROXY_PORT}</port></proxy>`,
);
/** Surefire downloads its runner only when tests are about to start. With this fake JVM, no test actually runs. */
const IDLE_JVM = '/tmp/idle/bin/java';
const MAVEN_UNRESOLVED =
  /^.*(?:Could not (?:resolve|transfer|find artifact)|could not be resolved|Non-(?:resolvable|parseable)|COMPILATION ERROR)/m;
const MAX_CAUSE_LINES = 12;
const GRADLE_SCRIPT = '/tmp/download.gradle';
/** Resolves all test dependencies without running a test. */
const SKIP_TESTS =
  'allprojects { tasks.withType(Test).configureEach { doFirst { it.classpath.files; throw new StopExecutionException() } } }';

export const JAVA: Ecosystem = {
  name: 'Java',
  manifest:
    /(?:^|\/)(?:pom\.xml|[^/]+\.gradle(?:\.kts)?|[^/]+\.versions\.toml|gradle(?:-wrapper)?\.properties|gradle\.lockfile|\.mvn\/[^/]+\.(?:xml|config))$/,
  lockFile: /(?:^|\/)gradle\.lockfile$/,
  env: {
    MAVEN_OPTS: `-Dmaven.repo.local=${PACKAGES_DIR}/maven`,
    GRADLE_USER_HOME: `${PACKAGES_DIR}/gradle`,
    GRADLE_OPTS: '-Dorg.gradle.daemon=false -Dorg.gradle.caching=false',
  },
  keeps: 'cache',
  readAccess: (env) => ({ ...readJavaAccess(env), env: { JAVA_TOOL_OPTIONS: JAVA_OPTIONS } }),
  isUsed: (project) => findRoots(project).length > 0,
  listSources: ({ paths }) => paths.filter((path) => /(?:^|\/)(?:buildSrc|build-logic)\//.test(path)),
  listDependencies: ({ manifests }) =>
    manifests.flatMap(({ path, text }) => (path.endsWith('pom.xml') ? parsePom(text) : parseGradle(text))),
  async prepare(session) {
    const store = ['-keystore', TRUST_STORE, '-storepass', STORE_PASSWORD];
    await session.run(['keytool', '-importcert', '-noprompt', '-file', AUTHORITY_FILE, ...store], {
      env: { JAVA_TOOL_OPTIONS: '' },
    });
    await session.write(
      `${SANDBOX_HOME}/.m2/settings.xml`,
      `<settings><proxies>${MAVEN_PROXIES.join('')}</proxies></settings>`,
    );
  },
  async install(session, project, changed) {
    const { kept, problems } = limitFolders(findRoots(project));
    for (const folder of kept) {
      const problem = project.has(posix.join(folder, 'pom.xml'))
        ? await runMaven(session, folder)
        : await runGradle(session, project, folder, changed !== undefined);
      if (problem !== undefined) problems.push(problem);
    }
    return { problems };
  },
};

/** The topmost build covers everything below it. */
function findRoots(project: Project): string[] {
  const folders = [...new Set([...findFolders(project, GRADLE_FILE), ...findFolders(project, /^pom\.xml$/)])];
  return folders.filter((folder) => !folders.some((root) => root !== folder && isAtOrBelow(folder, root)));
}

/** @returns what went wrong */
async function runMaven(session: InstallSession, folder: string): Promise<string | undefined> {
  await session.write(IDLE_JVM, '#!/bin/sh\nexit 1\n', '755');
  const flags = ['--batch-mode', '--no-transfer-progress', '--update-snapshots', '--fail-never', `-Djvm=${IDLE_JVM}`];
  const { ok, output } = await session.run(['mvn', ...flags, 'test'], { folder });
  const at = output.search(MAVEN_UNRESOLVED);
  return ok && at === -1 ? undefined : describeCause('mvn', folder, output, at);
}

/** @param at where the cause begins, which a long trace may follow; -1 if that is unknown */
function describeCause(command: string, folder: string, output: string, at: number): string {
  if (at === -1) return describeFailure(command, folder, { output });
  const lines = output.slice(at).replaceAll('-> [Help 1]', '').split('\n', MAX_CAUSE_LINES);
  return describeFailure(command, folder, {
    output: [...lines, ...(output.match(/^mindmesh: .*/gm) ?? [])].join('\n'),
  });
}

/** @returns what went wrong */
async function runGradle(
  session: InstallSession,
  project: Project,
  folder: string,
  updatesLocks: boolean,
): Promise<string | undefined> {
  await session.write(GRADLE_SCRIPT, SKIP_TESTS);
  const program = project.has(posix.join(folder, 'gradlew')) ? ['sh', './gradlew'] : ['gradle'];
  const flags = ['--quiet', '--continue', '--init-script', GRADLE_SCRIPT, ...(updatesLocks ? ['--write-locks'] : [])];
  const { ok, output } = await session.run([...program, ...flags, 'test'], { folder });
  if (ok) return undefined;
  return describeCause('gradle', folder, output, output.search(/^FAILURE: /m));
}

function parsePom(text: string): Dependency[] {
  return text
    .split(/<(?:dependency|plugin)>/)
    .slice(1)
    .map((rest) => {
      const [block = ''] = rest.split(/<\/(?:dependency|plugin)>|<exclusions>/, 1);
      const read = (tag: string) => new RegExp(`<${tag}>([^<]*)<`).exec(block)?.[1]?.trim();
      return [`${read('groupId') ?? 'org.apache.maven.plugins'}:${read('artifactId')}`, read('version') ?? ''];
    });
}

function parseGradle(text: string): Dependency[] {
  return [...text.matchAll(/["']([\w-]+\.[\w.-]+:[\w.-]+)(?::([^"'\s]+))?["']/g)].map(([, name = '', version = '']) => [
    name,
    version,
  ]);
}
