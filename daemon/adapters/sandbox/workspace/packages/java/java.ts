import { posix } from 'node:path';
import { isAtOrBelow } from '#lib/repository-paths.ts';
import { findJavaModule, type JavaBuild } from '#protocols/repositories/java-modules.ts';
import { readJavaAccess } from '../../registries/access/java.ts';
import { AUTHORITY_FILE } from '../../registries/run-session.ts';
import { PROXY_PORT } from '../../sandbox.ts';
import { type Ecosystem, findFolders, limitFolders, type Project } from '../ecosystem.ts';
import type { BuildOutcome, BuildTarget } from './build.ts';
import { GRADLE_ENV, installWithGradle, parseGradle } from './gradle.ts';
import { explainJdk, JDK_PIN_FILE, selectJdk } from './jdk.ts';
import { installWithMaven, MAVEN_OPTS, MAVEN_OPTS_WITHOUT_CHECKS, parsePom } from './maven.ts';

const GRADLE_FILE = /^(?:gradlew|(?:build|settings)\.gradle(?:\.kts)?)$/;
const TRUST_STORE = '/tmp/registries.p12';
/** The store holds no secret, but must have a password. */
const STORE_PASSWORD = 'changeit';
const JAVA_OPTIONS = [
  `-Djavax.net.ssl.trustStore=${TRUST_STORE} -Djavax.net.ssl.trustStorePassword=${STORE_PASSWORD}`,
  ...['http', 'https'].map((scheme) => `-D${scheme}.proxyHost=127.0.0.1 -D${scheme}.proxyPort=${PROXY_PORT}`),
  // A registry may be on the node's loopback address.
  '-Dhttp.nonProxyHosts=',
].join(' ');

export const JAVA: Ecosystem = {
  name: 'Java',
  manifest:
    /(?:^|\/)(?:pom\.xml|[^/]+\.gradle(?:\.kts)?|[^/]+\.versions\.toml|gradle(?:-wrapper)?\.properties|gradle\.lockfile|\.mvn\/[^/]+\.(?:xml|config))$/,
  pinFile: JDK_PIN_FILE,
  runtimeKinds: ['java'],
  lockFile: /(?:^|\/)gradle\.lockfile$/,
  env: { MAVEN_OPTS, ...GRADLE_ENV },
  keeps: 'cache',
  readAccess: (env) => ({ ...readJavaAccess(env), env: { JAVA_TOOL_OPTIONS: JAVA_OPTIONS } }),
  isUsed: (project) => findRoots(project).length > 0,
  select(project, focus) {
    const root = findRoots(project).find((each) => isAtOrBelow(focus, each));
    if (root === undefined) return undefined;
    const has = (path: string) => project.has(posix.join(root, path));
    return [root, findJavaModule(detectBuild(project, root), posix.relative(`/${root}`, `/${focus}`), has)];
  },
  selectRuntime: (project) => selectJdk(project, findMainFolder(project)),
  listSources: ({ paths }) => paths.filter((path) => /(?:^|\/)(?:buildSrc|build-logic)\//.test(path)),
  listDependencies: ({ manifests }) =>
    manifests.flatMap(({ path, text }) => (path.endsWith('pom.xml') ? parsePom(text) : parseGradle(text))),
  async prepare(session) {
    const store = ['-keystore', TRUST_STORE, '-storepass', STORE_PASSWORD];
    await session.run(['keytool', '-importcert', '-noprompt', '-file', AUTHORITY_FILE, ...store], {
      env: { JAVA_TOOL_OPTIONS: '' },
    });
  },
  async install(session, project, changed) {
    const [selectedRoot, module] = project.selected ?? [];
    const { kept, problems } = limitFolders(selectedRoot === undefined ? findRoots(project) : [selectedRoot]);
    const env: BuildTarget['env'] = module === undefined ? {} : { MAVEN_OPTS: MAVEN_OPTS_WITHOUT_CHECKS };
    const folder = findMainFolder(project);
    // Without any test, neither tool resolves what tests need.
    if (module !== undefined && !project.paths.some((path) => isTestSource(path, folder)))
      await session.write(posix.join(folder, 'src/test/java/FirstTest.java'), 'public class FirstTest {}\n');
    const outcomes: BuildOutcome[] = [];
    for (const root of kept) {
      outcomes.push(
        detectBuild(project, root) === 'maven'
          ? await installWithMaven(session, { root, module, env })
          : await installWithGradle(session, project, { root, module, env }, changed !== undefined),
      );
    }
    problems.push(...outcomes.flatMap(({ problem }) => problem ?? []));
    const notes = [explainJdk(project, folder, problems.join('\n')), ...outcomes.map(({ note }) => note)];
    return { problems, notes: notes.filter((note) => note !== undefined), env };
  },
};

/** The topmost build covers everything below it. */
function findRoots(project: Project): string[] {
  const folders = [...new Set([...findFolders(project, GRADLE_FILE), ...findFolders(project, /^pom\.xml$/)])];
  return folders.filter((folder) => !folders.some((root) => root !== folder && isAtOrBelow(folder, root)));
}

function detectBuild(project: Project, root: string): JavaBuild {
  return project.has(posix.join(root, 'pom.xml')) ? 'maven' : 'gradle';
}

/** Returns the directory of the selected module, else of the first build. */
export function findMainFolder(project: Project): string {
  return (project.selected ?? findRoots(project).slice(0, 1)).filter((part) => part !== '').join('/');
}

function isTestSource(path: string, module: string): boolean {
  return isAtOrBelow(path, posix.join(module, 'src/test')) && /\.(?:java|kt|scala|groovy)$/.test(path);
}
