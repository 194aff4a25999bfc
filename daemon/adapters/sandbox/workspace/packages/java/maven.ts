import { findElements, parseXml, selectTexts } from '#lib/xml.ts';
import { selectJavaModule } from '#protocols/repositories/java-modules.ts';
import type { InstallSession } from '../../registries/session.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import type { Dependency } from '../ecosystem.ts';
import { type BuildOutcome, type BuildTarget, describeCause } from './build.ts';

export const MAVEN_OPTS = [
  `-Dmaven.repo.local=${PACKAGES_DIR}/maven`,
  // Build caches would carry the output of the base into a run of the head.
  '-Dmaven.build.cache.enabled=false',
  '-Ddevelocity.cache.local.enabled=false',
  // Maven 3.10 would request an index from every repository that a dependency names, even from those that are denied.
  '-Daether.remoteRepositoryFilter.prefixes=false',
].join(' ');
/** Plugins that check style or policy. They would reject a generated test, and say nothing about a finding. */
const CHECKS = [
  'animal.sniffer',
  'checkstyle',
  'cpd',
  'enforcer',
  'fmt',
  'forbiddenapis',
  'formatter',
  'impsort',
  'jacoco',
  'license',
  'maven.gitcommitid',
  'modernizer',
  'pmd',
  'rat',
  'sort',
  'spotbugs',
  'spotless.apply',
  'spotless.check',
  'spring-javaformat',
];
export const MAVEN_OPTS_WITHOUT_CHECKS = [MAVEN_OPTS, ...CHECKS.map((name) => `-D${name}.skip=true`)].join(' ');
/** Surefire downloads its provider only when tests are about to start. With this fake JVM, no test actually runs. */
const IDLE_JVM = '/tmp/idle/bin/java';
const FLAGS = ['--batch-mode', '--no-transfer-progress', '--update-snapshots', '--fail-never', `-Djvm=${IDLE_JVM}`];
const UNRESOLVED =
  /^.*(?:Could not (?:resolve|transfer|find artifact)|could not be resolved|Non-(?:resolvable|parseable)|COMPILATION ERROR|Fatal error compiling)/m;

/** Downloads what `mvn --offline test` needs. */
export async function installWithMaven(session: InstallSession, target: BuildTarget): Promise<BuildOutcome> {
  const { root, module, env } = target;
  await session.write(IDLE_JVM, '#!/bin/sh\nexit 1\n', '755');
  const argv = ['mvn', ...FLAGS, ...selectJavaModule('maven', module ?? ''), 'test'];
  const { ok, output } = await session.run(argv, { folder: root, env });
  // No parent lists it, so it is a build of its own.
  if (module && output.includes('Could not find the selected project'))
    return installWithMaven(session, { root: root === '' ? module : `${root}/${module}`, env });
  const at = output.search(UNRESOLVED);
  return ok && at === -1 ? {} : { problem: describeCause('mvn', root, output, at) };
}

export function parsePom(text: string): Dependency[] {
  return findElements(parseXml(text).root, 'dependency', 'plugin').map((element) => {
    const read = (name: string) => selectTexts(element, name)[0];
    return [`${read('groupId') ?? 'org.apache.maven.plugins'}:${read('artifactId')}`, read('version') ?? ''];
  });
}
