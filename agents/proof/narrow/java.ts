import { findJavaModule, selectJavaModule } from '#protocols/repositories/java-modules.ts';
import { joinPath } from '../../repository/testing/facts.ts';
import { COMPOUND, type Narrower, toRelative, withArguments } from './narrowing.ts';

const MAVEN = /^(?:\w+=\S* )*(?:mvn|(?:sh )?\.\/mvnw) (?:.* )?test(?: |$)/;
const GRADLE = /^(?:\w+=\S* )*(?:gradle|(?:sh )?\.\/gradlew) (?:.* )?test$/;
/** A configured command that selects modules or tests itself. */
const SELECTS = / (?:-pl|--projects|-p|--project-dir|-f|--file|-Dtest)[ =]/;
const CLASS_FILE = /(?:^|\/)([A-Z]\w*)\.(?:java|kt|scala|groovy)$/;

/** Runs the class of the file. A filter on the method would miss nested, parameterised and inherited tests. */
export const narrowJava: Narrower = (suite, test, facts) => {
  const { shown, folder } = suite;
  const build = MAVEN.test(shown) ? 'maven' : GRADLE.test(shown) ? 'gradle' : undefined;
  const name = CLASS_FILE.exec(test.path)?.[1];
  if (build === undefined || name === undefined || COMPOUND.test(shown) || SELECTS.test(shown)) return undefined;
  const has = (path: string) => facts.paths.includes(joinPath(folder, path));
  const selection = selectJavaModule(build, findJavaModule(build, toRelative(test.path, folder), has));
  // The modules that it depends on have no such class.
  const filter = build === 'maven' ? [`-Dtest=${name}`, '-Dsurefire.failIfNoSpecifiedTests=false'] : ['--tests', name];
  return {
    ...withArguments(suite, shown, [...selection, ...filter].join(' ')),
    related: selection.length === 0 ? undefined : withArguments(suite, shown, selection.join(' ')),
  };
};
