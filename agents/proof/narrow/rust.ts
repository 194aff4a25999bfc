import { joinShellWords } from '#lib/shell-words.ts';
import { readCargoWorkspace } from '#protocols/repositories/cargo-workspace.ts';
import { MAX_WHOLE_SUITE_CRATES } from '#protocols/work/proof.ts';
import { findFoldersWith, isWithin, joinPath, type RepositoryFacts } from '../../repository/testing/facts.ts';
import { isCargoMember } from '../../repository/testing/members.ts';
import type { TestSuite } from '../../repository/testing/suite.ts';
import { COMPOUND, IDENTIFIER, type Narrower, toRelative, withArguments } from './narrowing.ts';
import { listTestFeatures } from './rust-features.ts';
import { type Crate, findCrate, findTarget, hasFeature } from './rust-targets.ts';

/** Options that select everything, and that a narrower selection replaces. */
const SELECT_ALL = / --(?:workspace|all|all-targets|tests)(?= |$)/g;
/** A command whose options mean the same for one target. */
const PLAIN_COMMAND =
  /^cargo test(?: (?:-[qv]|--(?:offline|locked|frozen|quiet|verbose|release|no-fail-fast|all-features|no-default-features)))*$/;
/** Safe as an argument of a shell command. */
const PLAIN_NAME = /^\w[\w+./-]*$/;

export const narrowRust: Narrower = (suite, test, facts) => {
  const { path, name, subject = path } = test;
  if (!/^cargo test\b/.test(suite.shown) || COMPOUND.test(suite.shown) || !IDENTIFIER.test(name)) return undefined;
  const command = suite.shown.replaceAll(SELECT_ALL, '');
  const crate = findCrate(path, facts);
  const target = crate && findTarget(path, crate, facts);
  if (!PLAIN_COMMAND.test(command) || !crate || !target || ![crate, target].every((each) => PLAIN_NAME.test(each.name)))
    return withArguments(suite, suite.shown, name);
  const needed = listTestFeatures(test, target.root, facts).filter((feature) => hasFeature(crate, feature));
  const features = [...new Set([...target.requiredFeatures, ...needed])].filter((each) => PLAIN_NAME.test(each));
  const isWorkspace = crate.folder !== suite.folder || readCargoWorkspace(suite.folder, facts) !== undefined;
  const args = [
    ...(isWorkspace ? [selectPackage(crate, suite, facts)] : []),
    ...(target.kind === 'lib' ? ['--lib'] : [`--${target.kind}`, target.name]),
    ...selectFeatures(features),
    name,
  ];
  const narrow = withArguments(suite, command, args.join(' '));
  if (countCrates(suite, facts) <= MAX_WHOLE_SUITE_CRATES) return narrow;
  const packages = new Set(
    [crate, ...listTestingCrates(subject, suite, facts)].map((each) => selectPackage(each, suite, facts)),
  );
  // Cargo's first resolver accepts only a member's name before a feature, not the root's.
  const prefix = crate.folder === suite.folder ? '' : `${crate.name}/`;
  const qualified = features.map((feature) => (feature.includes('/') ? feature : `${prefix}${feature}`));
  const relatedArgs = [...packages, '--tests', ...selectFeatures(qualified), '--no-fail-fast'].join(' ');
  return { ...narrow, related: withArguments(suite, command.replace(' --no-fail-fast', ''), relatedArgs) };
};

/** The name alone may be ambiguous if the workspace also depends on a published version of the crate. */
function selectPackage({ name, folder }: Crate, suite: TestSuite, facts: RepositoryFacts): string {
  const lock = facts.text(joinPath(suite.folder, 'Cargo.lock')) ?? '';
  if (lock.split(`name = "${name}"`).length <= 2) return `-p ${name}`;
  const path = folder === suite.folder ? '' : joinShellWords([`/${toRelative(folder, suite.folder)}`]);
  return `-p file://"$PWD"${path}#${name}`;
}

function selectFeatures(features: readonly string[]): string[] {
  return features.length === 0 ? [] : ['--features', features.toSorted().join(',')];
}

function countCrates({ folder }: TestSuite, facts: RepositoryFacts): number {
  const folders = [...findFoldersWith(facts, /^Cargo\.toml$/).keys()];
  return folders.filter((each) => isWithin(each, folder) && isCargoMember(each, facts)).length;
}

/** A crate without integration tests is usually tested through the crate at the root of its workspace. */
function listTestingCrates(path: string, { folder }: TestSuite, facts: RepositoryFacts): Crate[] {
  const own = isWithin(path, folder) ? findCrate(path, facts) : undefined;
  const hasTests = own !== undefined && facts.paths.some((each) => isWithin(each, joinPath(own.folder, 'tests')));
  const root = hasTests ? undefined : findCrate(joinPath(folder, 'Cargo.toml'), facts);
  return [own, root].flatMap((crate) => (crate !== undefined && PLAIN_NAME.test(crate.name) ? [crate] : []));
}
