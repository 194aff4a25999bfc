import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { PYTEST_FILES } from '#protocols/repositories/pytest.ts';
import { readToxEnvironment } from '#protocols/repositories/tox.ts';
import { findFoldersWith, isPythonTest, isRequirements, isWithin, joinPath, type RepositoryFacts } from './facts.ts';
import { JUNIT_OPTION, type TestSuite } from './suite.ts';
import { buildToxCommand, type ShellCommand, withToxVariables } from './tox-commands.ts';

const PROJECT_FILE = new RegExp(
  String.raw`^(?:pyproject\.toml|setup\.py|setup\.cfg|tox\.(?:ini|toml)|${PYTEST_FILES.map(RegExp.escape).join('|')}|Pipfile|manage\.py|requirements[^/]*\.txt)$`,
);
/** Requirements in these directories belong to a project further up. */
const SUPPORT_FOLDER = /(?:^|\/)(?:tests?|requirements|docs?|ci)$/;
const PYTEST_SECTION = /^\[(?:tool\.pytest|tool:pytest|pytest\])/m;
/** Test functions outside a class need pytest; unittest would find none and exit with 0. */
const PYTEST_STYLE = /^(?:async )?def test_|^(?:[a-z]+ )?(?:import|from) pytest\b/m;

/** Returns one suite per project with tests, run by tox, pytest, Django or unittest. */
export function detectPythonSuites(facts: RepositoryFacts): readonly TestSuite[] {
  const projects = new Map(
    [...findFoldersWith(facts, PROJECT_FILE)].filter(
      ([folder, names]) => !SUPPORT_FOLDER.test(folder) || !names.every(isRequirements),
    ),
  );
  const tests = Map.groupBy(facts.paths.filter(isPythonTest), (path) => {
    return listAncestors(folderOf(path)).find((folder) => projects.has(folder)) ?? '';
  });
  return [...new Set([...projects.keys(), ...tests.keys()])].flatMap((folder) => {
    const names = projects.get(folder) ?? [];
    const text = (name: string) => facts.text(joinPath(folder, name)) ?? '';
    const suite = detectSuite({ folder, names, text, tests: tests.get(folder) ?? [] }, facts);
    return suite === undefined ? [] : [suite];
  });
}

interface Project {
  readonly folder: string;
  /** File names of its manifests. */
  readonly names: readonly string[];
  text(name: string): string;
  readonly tests: readonly string[];
}

function detectSuite({ folder, names, text, tests }: Project, facts: RepositoryFacts): TestSuite | undefined {
  const configured = names.find((name) => PYTEST_FILES.includes(name) || PYTEST_SECTION.test(text(name)));
  const inShell = ({ shown, script }: ShellCommand, because: string) => ({
    folder,
    argv: ['sh', '-c', script],
    shown,
    because,
  });
  const tox = readToxEnvironment(text);
  const command = tox && buildToxCommand(tox);
  if (tox !== undefined && command !== undefined) return inShell(command, tox.file);
  if (tests.length === 0 && configured === undefined) return undefined;
  const conftest = facts.paths.find((path) => /(?:^|\/)conftest\.py$/.test(path) && isWithin(path, folder));
  const named = names.find((name) => /\bpytest\b/.test(text(name)));
  const styled = tests.find((path) => PYTEST_STYLE.test(facts.text(path) ?? ''));
  const because = configured ?? named ?? conftest ?? styled;
  const plain = names.includes('manage.py')
    ? ['python3', 'manage.py', 'test']
    : buildUnittestArgv(folder, tests, facts);
  const argv = because === undefined ? plain : ['python3', '-m', 'pytest'];
  const suite = { folder, shown: argv.join(' '), because: because ?? tests[0] ?? '' };
  const withVariables = withToxVariables(tox, [joinShellWords(argv)]);
  if (withVariables.shown !== joinShellWords(argv)) return inShell(withVariables, suite.because);
  return { ...suite, argv: because === undefined ? argv : [...argv, JUNIT_OPTION] };
}

/** From the root, unittest discovers only tests in packages, so a single plain directory is named explicitly. */
function buildUnittestArgv(folder: string, tests: readonly string[], { paths }: RepositoryFacts): string[] {
  const argv = ['python3', '-m', 'unittest', 'discover'];
  const [first = '', ...others] = new Set(tests.map((path) => topSubfolder(folder, path)));
  const isPackage = first === '' || paths.includes(joinPath(folder, `${first}/__init__.py`));
  return others.length > 0 || isPackage ? argv : [...argv, '-s', first];
}

/** Returns the first directory of the path below `folder`; empty for a file directly in it. */
function topSubfolder(folder: string, path: string): string {
  const names = path.slice(folder === '' ? 0 : folder.length + 1).split('/');
  return names.length === 1 ? '' : (names[0] ?? '');
}
