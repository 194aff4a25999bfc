import { resolvePath } from '#lib/resolve-path.ts';
import { PYTEST_FILES } from '#protocols/repositories/pytest.ts';
import { fileNameOf, isWithin, joinPath, type RepositoryFacts } from '../../repository/testing/facts.ts';
import { JUNIT_OPTION } from '../../repository/testing/suite.ts';
import { IDENTIFIER, type Narrower, toRelative } from './narrowing.ts';

/** A shell word with its quotes, or an operator. */
const WORD = /(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\;&|<>`()#])+|&&|[^ \t]/g;
const OPERATOR = /^[\n'"\\;&|<>`()#]$/;
/** Coverage is not measured: it is slow, and one test reaches no threshold. */
const RUNNER =
  /^(?<start>(?:\w+=(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])* )*(?:(?:uv|poetry|pdm) run (?:-\S+ )*)?)(?:(?<python>python3?(?: -[bBIsu]+| -[WX] ?\S+)*) )?(?<coverage>(?:-m )?coverage run (?:\S+ )*?)?(?:-m )?(?<runner>pytest|py\.test|unittest|(?:\.\/)?manage\.py test)(?= |$)/;
/** Commands that no test depends on. */
const CHECK =
  /^(?:python3? -m )?(?:coverage|ruff|flake8|pylint|mypy|pyright|black|isort|pre-commit|pip (?:check|freeze|list))\b/;
/** The next word is not the value of these options. */
const FLAG =
  /^(?:-[lqsvx]+|-r\w+|--[\w-]+=.*|--(?:verbose|quiet|strict[\w-]*|doctest-modules|cov-(?:branch|append)|showlocals))$/;
const CONFIGURATION_FILES = [...PYTEST_FILES, 'pyproject.toml', 'tox.ini', 'setup.cfg'];
const ADDED_OPTIONS = /^(?:ini_options\.)?addopts *=.*(?:\r?\n[ \t"'#-].*)*/gm;

interface Step {
  readonly words: readonly string[];
  /** Working directory, from the root of the repository. */
  readonly folder: string;
}

/** Narrows pytest, unittest and Django, also behind `coverage run` and in a chain of commands such as tox's. */
export const narrowPython: Narrower = (suite, { path, name }, facts) => {
  const steps = splitSteps(suite.shown, suite.folder) ?? [];
  const runners = steps.filter(({ words }) => RUNNER.test(words.join(' ')));
  const covers = (step: Step) => step.words.some((_, at) => isWithin(`${path}/`, readTarget(step, at, facts) ?? '/'));
  const step = runners.find(covers) ?? runners[0];
  const match = RUNNER.exec(step?.words.join(' ') ?? '');
  if (step === undefined || match === null) return undefined;
  const { start = '', python = 'python3', coverage, runner = '' } = match.groups ?? {};
  const direct = coverage === undefined ? match[0] : `${start}${python} ${/manage/.test(runner) ? '' : '-m '}${runner}`;
  const own = { ...step, words: step.words.slice(match[0].match(WORD)?.length) };
  const isPytest = runner.startsWith('py');
  const args = isPytest
    ? selectForPytest(own, path, readAddedOptions(suite.folder, facts), facts)
    : selectForUnittest(own, path, runner);
  const preparation = steps
    .slice(0, steps.indexOf(step))
    .filter((each) => !runners.includes(each))
    .map(({ words }) => words.join(' '))
    .filter((command) => !CHECK.test(command));
  // The judgement needs the list of failed tests, which a repository's options may have replaced.
  const options = [...(IDENTIFIER.test(name) ? ['-k', name] : []), ...(isPytest ? ['-rfE'] : [])];
  const shown = [...preparation, [direct, ...args, ...options].join(' ')].join(' && ');
  return { ...suite, argv: ['sh', '-c', isPytest ? `${shown} ${JUNIT_OPTION}` : shown], shown };
};

/** Splits commands that are joined with `&&`; undefined if the shell does more than that. */
function splitSteps(command: string, start: string): Step[] | undefined {
  const commands: string[][] = [[]];
  for (const word of command.match(WORD) ?? []) {
    if (OPERATOR.test(word)) return undefined;
    if (word === '&&') commands.push([]);
    else commands.at(-1)?.push(word);
  }
  const steps: Step[] = [];
  let folder = start;
  for (const words of commands) {
    steps.push({ words, folder });
    if (words[0] !== 'cd') continue;
    const next = /^[\w.][\w./-]*$/.test(words[1] ?? '') ? resolvePath(folder, words[1] ?? '') : undefined;
    if (next === undefined) return undefined;
    folder = next;
  }
  return steps;
}

/** Returns the file or directory of the repository that a word selects, unless the word may be an option's value. */
function readTarget({ words, folder }: Step, at: number, { paths }: RepositoryFacts): string | undefined {
  const previous = words[at - 1] ?? '';
  if (previous.startsWith('-') && !FLAG.test(previous)) return undefined;
  const target = resolvePath(folder, (words[at] ?? '').replaceAll(/["']|::.*/g, ''));
  return target !== undefined && paths.some((path) => isWithin(`${path}/`, target)) ? target : undefined;
}

function selectForPytest(step: Step, path: string, addedOptions: string, facts: RepositoryFacts): string[] {
  const kept = step.words.filter((_, at) => readTarget(step, at, facts) === undefined);
  const options = `${kept.join(' ')} ${addedOptions}`;
  const file = isWithin(path, step.folder)
    ? toRelative(path, step.folder)
    : `${step.folder.replaceAll(/[^/]+/g, '..')}/${path}`;
  return [
    ...kept,
    file,
    ...(/(?:^|[\s"'])--cov\b/.test(options) ? ['--no-cov'] : []),
    // Each worker of xdist would load the project.
    ...(/(?:^|[\s"'])(?:-n|--numprocesses)[\s="',]*(?:auto|logical|[1-9])/.test(options) ? ['-n0'] : []),
  ];
}

function readAddedOptions(folder: string, facts: RepositoryFacts): string {
  const settings = CONFIGURATION_FILES.flatMap(
    (name) => facts.text(joinPath(folder, name))?.match(ADDED_OPTIONS) ?? [],
  );
  return settings.join('\n').replaceAll(/#.*/g, '');
}

/** Discovery imports every file that matches its pattern. */
function selectForUnittest({ words }: Step, path: string, runner: string): readonly string[] {
  const discovers = runner !== 'unittest' || words[0] === 'discover';
  const hasPattern = words.some((word) => word.includes('*') || /^(?:-p|--pattern)/.test(word));
  return discovers && !hasPattern ? [...words, '-p', fileNameOf(path)] : words;
}
