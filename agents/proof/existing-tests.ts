import { folderOf } from '#lib/repository-paths.ts';
import { fileNameOf, isInIgnoredFolder } from '../repository/testing/facts.ts';
import type { Checkout } from './checkout.ts';
import { selectSuite } from './commands.ts';
import { detectTestLanguage, isProductFile, isTestFile } from './file-roles.ts';
import type { TestTarget } from './narrow/narrowing.ts';
import { isPlainPath } from './test-file.ts';

/** Files that are read in search of a test. */
const MAX_READ_FILES = 40;
/** Tests that are slow or need services, and code that no finding is usually about. */
const PERIPHERAL =
  /(?:^|[/._-])(?:e2e|integration|acceptance|bench(?:es|marks?)?|perf|stress|fuzz\w*|browser|smoke|types?|scripts|tools|cmd|main)(?=[/._-])/i;
/** The declaration of a test with its attributes. The group `name` is absent where runners select whole files. */
const DECLARATIONS: readonly (readonly [path: RegExp, declaration: RegExp])[] = [
  [/\.py$/, /^(?:[ \t]*@.*\n)*[ \t]*(?:async )?def (?<name>test\w*)\(/gm],
  [/\.go$/, /^func (?<name>Test\w*)\(\w+ \*testing\.T\) \{\n?.*/gm],
  [/\.rs$/, /^(?:[ \t]*#\[.*\n)*[ \t]*#\[(?:\w+::)?test\b.*\]\s*(?:#\[.*\]\s*)*(?:pub )?(?:async )?fn (?<name>\w+)/gm],
  [/\.(?:java|kt)$/, /^(?:[ \t]*@.*\n)*[ \t]*@Test\b.*?\s+(?:@.*\s+)*(?:public )?(?:void|fun) (?<name>\w+)\(/gm],
  [/./, /\b(?:test|it|describe|suite|specify|Fact|function test\w*|def test\w*)\b\W*[\w(]|\bassert/g],
];
const DISABLED = /^\s*(?:@[\w.]*(?:skip|xfail|slow|stress|Ignore|Disabled)|#\[(?:ignore|cfg\())|\.Skip(?:f|Now)?\(/m;

/** Tests that are named after the file come first, then those that share most directories with it. */
export function listNearestTests(path: string, paths: readonly string[]): string[] {
  const directories = new Set(path.split('/').slice(0, -1));
  const rate = (test: string) =>
    (toStem(test) === toStem(path) ? 2.5 : 0) +
    (folderOf(test) === folderOf(path) ? 3 : 0) +
    test.split('/').filter((name) => directories.has(name)).length -
    (PERIPHERAL.test(test) ? 2 : 0) -
    test.split('/').length / 100;
  return paths
    .filter((each) => isTestFile(each) && detectTestLanguage(each) === detectTestLanguage(path))
    .map((test) => ({ test, rating: rate(test) }))
    .sort((a, b) => b.rating - a.rating)
    .map(({ test }) => test);
}

/** Yields one enabled test from each test file near a source file, the nearest first. */
export async function* findExistingTests(
  path: string,
  { facts, suites, read }: Pick<Checkout, 'facts' | 'suites' | 'read'>,
): AsyncGenerator<TestTarget> {
  const tests = listNearestTests(path, facts.paths).slice(0, MAX_READ_FILES);
  // Rust also has tests in its source files.
  const siblings = facts.paths.filter((each) => each.endsWith('.rs') && folderOf(each) === folderOf(path));
  const candidates = path.endsWith('.rs') ? new Set([path, ...siblings.slice(0, MAX_READ_FILES), ...tests]) : tests;
  const suite = selectSuite(suites, path);
  for (const candidate of candidates) {
    if (!isPlainPath(candidate) || selectSuite(suites, candidate) !== suite) continue;
    const code = ((await read(candidate)) ?? '').replaceAll('\r\n', '\n');
    const declaration = DECLARATIONS.find(([pattern]) => pattern.test(candidate))?.[1];
    const found = declaration && code.matchAll(declaration).find(([text]) => !DISABLED.test(text));
    if (found) yield { path: candidate, name: found.groups?.name ?? '', subject: path };
  }
}

/** Selects a source file that stands for the repository: a changed one, or one with its own test in the main language. */
export function selectTypicalFile({
  facts,
  suites,
  changes,
}: Pick<Checkout, 'facts' | 'suites' | 'changes'>): string | undefined {
  const files = facts.paths.filter((path) => isProductFile(path) && !isInIgnoredFolder(path));
  const byLanguage = Map.groupBy(files, detectTestLanguage);
  const tested = new Set(facts.paths.filter(isTestFile).map(toStem));
  const changed = new Set(changes.items.map(({ path }) => path));
  const rate = (path: string) =>
    (selectSuite(suites, path) === undefined ? 0 : 100) +
    (changed.has(path) ? 50 : 0) +
    (10 * (byLanguage.get(detectTestLanguage(path))?.length ?? 0)) / files.length +
    (tested.has(toStem(path)) ? 2 : 0) -
    (PERIPHERAL.test(path) || /(?:^|\/)(?:_|index\.|mod\.)[^/]*$/.test(path) ? 3 : 0) -
    path.split('/').length / 100;
  return files.map((path) => ({ path, rating: rate(path) })).sort((a, b) => b.rating - a.rating)[0]?.path;
}

function toStem(path: string): string {
  return fileNameOf(path)
    .toLowerCase()
    .replaceAll(/^test_|[._-]?(?:tests?|spec)?\.\w+$/g, '');
}
