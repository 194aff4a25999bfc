import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FULL_SUITES, SUITES, type SuiteName, suiteOf } from './suites.ts';

/** Tests and their helpers. */
const TEST_CODE = ['test/**/*.{ts,js}', 'scripts/rigs/**/*.ts'];
const IS_TEST_CODE = /^(test|scripts\/rigs)\//;
/** Matches more than imports, because tests also start or compile the files beside them. */
const QUOTED_FILE = /'([\w./-]+\.\w+)'/g;

/** For each file, the test code that names it. */
type Users = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the suites outside the gate that a change touches, each with the files that touch it.
 * @param changed relative to `root`
 */
export function findTouchedSuites(changed: readonly string[], root: string): Map<SuiteName, string[]> {
  const code = globSync(TEST_CODE, { cwd: root });
  const tests = new Set(code.filter((file) => file.endsWith('.test.ts')));
  const users = readUsers(code, root);
  const suitesOf = (file: string): SuiteName[] => {
    if (tests.has(file)) return [suiteOf(file)];
    const using = IS_TEST_CODE.test(file) ? [...listUsers(file, users).intersection(tests)].map(suiteOf) : [];
    // A helper of these two is used almost everywhere, so it would choose every suite. The gate tests it instead.
    const isCommon = using.includes('test') || using.includes('integration');
    return [...(isCommon ? [] : using), ...FULL_SUITES.filter((name) => isListed(file, name))];
  };
  const touched = new Map(FULL_SUITES.map((name): [SuiteName, string[]] => [name, []]));
  for (const file of changed) for (const name of new Set(suitesOf(file))) touched.get(name)?.push(file);
  return new Map([...touched].filter(([, files]) => files.length > 0));
}

function isListed(file: string, name: SuiteName): boolean {
  return (SUITES[name].paths ?? []).some((path) => (path.endsWith('/') ? file.startsWith(path) : file === path));
}

function readUsers(code: readonly string[], root: string): Users {
  const users = new Map<string, string[]>();
  for (const user of code) {
    for (const [, name = ''] of readFileSync(join(root, user), 'utf8').matchAll(QUOTED_FILE)) {
      const file = join(dirname(user), name);
      users.set(file, [...(users.get(file) ?? []), user]);
    }
  }
  return users;
}

/** Returns the file, and all files that use it directly or through others. */
function listUsers(file: string, users: Users): Set<string> {
  const found = new Set([file]);
  // A loop over a set also visits the entries that it adds.
  for (const each of found) for (const user of users.get(each) ?? []) found.add(user);
  return found;
}
