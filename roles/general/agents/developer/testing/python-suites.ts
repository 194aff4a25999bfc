import {
  findFoldersWith,
  folderOf,
  isPythonTest,
  isRequirements,
  isWithin,
  joinPath,
  listAncestors,
  type RepositoryFacts,
} from './facts.ts';
import { JUNIT_OPTION, type TestSuite, withCountOptions } from './suite.ts';

const SECTION = /^\[([^\]\n]+)\]/;
const KEY = /^([\w-]+)\s*=\s*(.*)$/;

const PROJECT_FILE =
  /^(?:pyproject\.toml|setup\.py|setup\.cfg|tox\.ini|pytest\.ini|Pipfile|manage\.py|requirements[^/]*\.txt)$/;
/** Requirements in these directories belong to a project further up. */
const SUPPORT_FOLDER = /(?:^|\/)(?:tests?|requirements|docs?|ci)$/;
const PYTEST_SECTION = /^\[(?:tool\.pytest|tool:pytest|pytest\])/m;
/** Test functions outside a class need pytest; unittest would find none and exit with 0. */
const PYTEST_STYLE = /^(?:async )?def test_|^(?:import|from) pytest\b/m;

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
  const configured = names.find((name) => name === 'pytest.ini' || PYTEST_SECTION.test(text(name)));
  const tox = parseToxCommands(text('tox.ini'));
  if (tox !== undefined) {
    return { folder, argv: ['sh', '-c', withCountOptions(tox)], shown: tox, because: 'tox.ini' };
  }
  if (tests.length === 0 && configured === undefined) return undefined;
  const conftest = facts.paths.find((path) => /(?:^|\/)conftest\.py$/.test(path) && isWithin(path, folder));
  const named = names.find((name) => /\bpytest\b/.test(text(name)));
  const styled = tests.find((path) => PYTEST_STYLE.test(facts.text(path) ?? ''));
  const because = configured ?? named ?? conftest ?? styled;
  if (because !== undefined) {
    const argv = ['python3', '-m', 'pytest'];
    return { folder, argv: [...argv, JUNIT_OPTION], shown: argv.join(' '), because };
  }
  const argv = names.includes('manage.py') ? ['python3', 'manage.py', 'test'] : buildUnittestArgv(folder, tests, facts);
  return { folder, argv, shown: argv.join(' '), because: tests[0] ?? '' };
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

/**
 * Returns the commands of `[testenv]` as a shell command. tox itself would create environments from the network, and
 * the packages are already installed. Undefined if there are no commands, or if they contain placeholders that only tox
 * can fill in.
 * https://tox.wiki/en/stable/config.html#commands
 */
function parseToxCommands(ini: string): string | undefined {
  const commands = readIniValue(ini, 'testenv', 'commands')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.replace(/^[-!]\s*/, '').replaceAll(/\{posargs(?::([^{}]*))?\}/g, '$1'))
    .map((line) =>
      line
        .replaceAll('{toxinidir}', '.')
        .replaceAll(/\{env_?python\}/g, 'python3')
        .trim(),
    )
    .map((line) =>
      line.replace(/^(?:python3? -m )?pytest(?= |$)/, 'python3 -m pytest').replace(/^python /, 'python3 '),
    );
  if (commands.length === 0 || commands.some((line) => /[{}\\]|\bpip install\b/.test(line))) return undefined;
  return commands.join(' && ');
}

function readIniValue(ini: string, section: string, key: string): string[] {
  let [isInSection, isInValue] = [false, false];
  const lines: string[] = [];
  for (const line of ini.split(/\r?\n/)) {
    const name = SECTION.exec(line)?.[1];
    if (name !== undefined) isInSection = name.trim() === section;
    const [, found, value = ''] = KEY.exec(line) ?? [];
    if (name !== undefined || found !== undefined) isInValue = isInSection && found === key;
    if (isInValue) lines.push((found === undefined ? line : value).trim());
  }
  return lines;
}
