import { type ShellCommand, unquote } from './shell.ts';

/** A call of a test runner, split into what selects files and the rest. */
export interface RunnerCall {
  readonly name: RunnerName;
  /** Without file patterns, and without options for coverage, watching or stopping early. */
  readonly command: ShellCommand;
  readonly patterns: readonly string[];
  /** Whether `command` is all of the original call. */
  readonly isComplete: boolean;
}

type RunnerName = 'node' | 'bun' | 'jest' | 'vitest' | 'mocha' | 'borp' | 'ava' | 'tap' | 'tape';

interface Runner {
  /** Matches the word that starts the runner. */
  readonly program: RegExp;
  /** A word without which the program runs no tests. */
  readonly requires?: string;
  /** Options whose value is the next word, even if that looks like a test's path. */
  readonly valued: RegExp;
  /** Options whose value selects files. */
  readonly selecting?: RegExp;
  /** Options to drop, besides `UNWANTED`. */
  readonly unwanted?: RegExp;
}

const RUNNERS: Readonly<Record<RunnerName, Runner>> = {
  jest: {
    program: /(?:^|node_modules\/.*\/)jest(?:\.js)?$/,
    valued:
      /^(?:-c|--(?:config|rootDir|roots|projects|env|reporters|setupFiles\w*|global\w+|outputFile|\w+Directory|test(?:Match|Regex|Environment|PathIgnorePatterns)|collectCoverageFrom))$/,
    selecting: /^--testPathPatterns?$/,
    unwanted: /^(?:-[bo]|--(?:collectCoverage\w*|onlyChanged))$/,
  },
  vitest: {
    program: /(?:^|node_modules\/.*\/)vitest(?:\.m?js)?$/,
    valued: /^(?:-[cr]|--(?:config|root|dir|project|workspace|exclude|reporter|environment|outputFile\S*))$/,
    unwanted: /^(?:-w|--(?:ui|changed|typecheck))$/,
  },
  mocha: {
    program: /(?:^|node_modules\/.*\/)(?:_|ts-|electron-)?mocha(?:\.js)?$/,
    valued: /^(?:-[rRpn]|--(?:require|import|loader|config|opts|package|project|file|ignore|exclude|reporter))$/,
    selecting: /^--spec$/,
    unwanted: /^-[bw]$/,
  },
  borp: {
    program: /^borp$/,
    valued: /^(?:-[iPrX]|--(?:ignore|post-compile|reporter|coverage-exclude))$/,
    selecting: /^(?:-p|--pattern)$/,
    unwanted: /^-[CXw]$/,
  },
  ava: { program: /^ava$/, valued: /^--(?:config|node-arguments)$/, unwanted: /^(?:-[tvw]|--(?:tap|verbose))$/ },
  tap: {
    program: /^tap$/,
    valued: /^--(?:before|after|rcfile|tsconfig|node-arg|test-arg|exclude|coverage-map)$/,
    selecting: /^--(?:include|files)$/,
    unwanted: /^(?:-[bwR]|--(?:100|cov|reporter|show-full-coverage))$/,
  },
  tape: { program: /^tape$|\/bin\/tape$/, valued: /^(?:-[ri]|--(?:require|ignore))$/ },
  bun: {
    program: /^bun$/,
    requires: 'test',
    valued: /^(?:-[rc]|--(?:preload|config|env-file|cwd|jsx-import-source|tsconfig-override|coverage-dir))$/,
    unwanted: /^--(?:dots|only-failures)$/,
  },
  node: {
    program: /^(?:node|tsx)$/,
    requires: '--test',
    valued:
      /^(?:-r|-C|--(?:import|require|(?:experimental-)?loader|conditions|env-file\S*|tsconfig|test-(?:reporter\S*|global-setup|coverage-\w+)))$/,
    unwanted: /^--(?:experimental-test-coverage|test-coverage-\w+)$/,
  },
};
/** One file reaches no coverage threshold, and an old failure must not stop the new test. */
const UNWANTED =
  /^--(?:coverage\S*|check-coverage|lines|branches|functions|statements|watch(?:All)?|bail|fail-fast|(?:test-)?shard)$/;
const SUBCOMMAND = /^(?:run|watch|dev)$/;
const PATH_LIKE = /[/*$]|\.[cm]?[jt]sx?$|^(?:\.|tests?|specs?|src|lib|__tests__)$/;

/** Returns undefined if the command starts no known runner. */
export function parseRunnerCall({ env, words }: ShellCommand): RunnerCall | undefined {
  for (const [name, runner] of Object.entries(RUNNERS) as [RunnerName, Runner][]) {
    const start = words.findIndex((word) => runner.program.test(unquote(word))) + 1;
    if (start === 0 || (runner.requires !== undefined && !words.includes(runner.requires, start))) continue;
    if (name === 'bun' && words.includes('run')) continue;
    const { kept, patterns } = splitArguments(words.slice(start), runner);
    const command = { env, words: [...words.slice(0, start), ...kept] };
    return { name, command, patterns, isComplete: command.words.length === words.length };
  }
  return undefined;
}

function splitArguments(args: readonly string[], { requires, valued, selecting, unwanted }: Runner) {
  const [kept, patterns]: [string[], string[]] = [[], []];
  const rest = args.filter((word) => word !== '--');
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('-')) {
      if (SUBCOMMAND.test(word) || (word === requires && !kept.includes(word))) kept.push(word);
      else patterns.push(unquote(word));
      continue;
    }
    const [option = '', inline] = word.split(/=(.*)/s);
    const [next = '-'] = rest;
    const takesPath = valued.test(option) || selecting?.test(option) === true;
    const isPlainValue = !next.startsWith('-') && !PATH_LIKE.test(unquote(next)) && !SUBCOMMAND.test(next);
    const value = inline === undefined && word !== requires && (takesPath || isPlainValue) ? rest.splice(0, 1) : [];
    if (selecting?.test(option) === true) patterns.push(unquote(inline ?? next));
    else if (!UNWANTED.test(option) && unwanted?.test(option) !== true) kept.push(word, ...value);
  }
  return { kept, patterns };
}

/**
 * Returns the arguments that make a runner run one file, report each test, and ignore the coverage settings of its
 * configuration file.
 * @param version the range that the manifest requires of a package
 */
export function listFileArguments(
  { name, command }: RunnerCall,
  path: string,
  version: (name: string) => string,
): readonly string[] {
  switch (name) {
    case 'jest':
      return ['--coverage=false', path];
    case 'vitest':
      return ['--coverage.enabled=false', path];
    case 'ava':
      return ['--tap', path];
    case 'tap': {
      const isLegacy = /^\D*(?:\d|1[0-7])(?!\d)/.test(version('tap'));
      const options = isLegacy ? '--no-coverage --reporter=spec' : '--disable-coverage --allow-empty-coverage';
      return [...options.split(' ').filter((option) => !command.words.includes(option)), path];
    }
    // Bun takes any other argument as a filter.
    case 'bun':
      return [`./${path}`];
    default:
      return [path];
  }
}
