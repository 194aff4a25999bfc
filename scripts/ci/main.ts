// npm run suite -- [--list | --install] SUITE...: what .ci/run and .ci/full call for a suite.
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { withUsage } from '../shared/with-usage.ts';
import { listChangedFiles } from './changed-files.ts';
import { install } from './install.ts';
import {
  commandsOf,
  FULL_SUITES,
  formatMinutes,
  isSuite,
  needsRoot,
  RELEASE_SUITES,
  SUITE_NAMES,
  SUITES,
  type SuiteName,
} from './suites.ts';
import { listToolVariables } from './tools.ts';
import { findTouchedSuites } from './touched-suites.ts';

/** The suites to run, each with the reason. */
type Choice = ReadonlyMap<SuiteName, string>;

interface Options {
  readonly since?: string;
  readonly release?: boolean;
}

/** .ci/full and the workflow read the name from the start of this line. */
const formatLine = (name: SuiteName, text: string) => `${name.padEnd(16)}${formatMinutes([name]).padStart(7)}  ${text}`;
const describe = (names: readonly SuiteName[]) =>
  names.map((name) => `  ${formatLine(name, SUITES[name].about)}`).join('\n');

const USAGE = `usage: .ci/full [--list] [--since COMMIT] [--release] [SUITE...]

Installs what the suites need, runs them, and prints the time of each.

  --since COMMIT  adds the suites that the changes since COMMIT touch, including uncommitted changes
  --release       adds the suites for a release (${formatMinutes(RELEASE_SUITES)})
  --list          prints the chosen suites with their usual times and the reasons, and runs nothing

Without --since, --release or a name, it runs all of these (${formatMinutes(FULL_SUITES)}; ~ marks an estimate):

${describe(FULL_SUITES)}

The gate, .ci/run, has the others:

${describe(SUITE_NAMES.filter((name) => SUITES[name].isGate))}

To install without running: npm run suite -- --install SUITE...
See docs/testing.md.`;

process.exitCode = await withUsage(USAGE, async () => {
  const { values, positionals } = parseArgs({
    options: {
      list: { type: 'boolean' },
      install: { type: 'boolean' },
      since: { type: 'string' },
      release: { type: 'boolean' },
    },
    allowPositionals: true,
  });
  const unknown = positionals.filter((name) => !isSuite(name));
  if (unknown.length > 0) return fail(`unknown suite: ${unknown.join(', ')}\n\n${USAGE}`, 2);
  if (values.list && values.install)
    return fail('to install without running, use: npm run suite -- --install SUITE...', 2);
  let choice: Choice;
  try {
    choice = choose(positionals.filter(isSuite), values);
  } catch (error) {
    return failWith(error, 2);
  }
  const names = [...choice.keys()];
  if (names.length === 0) {
    console.error(`suite: the changes since ${values.since} touch no suite outside the gate, which .ci/run runs`);
    return 0;
  }
  if (!values.list) return runSuites(names, values.install ?? false);
  for (const [name, reason] of choice) console.log(formatLine(name, reason));
  console.error(`suite: the usual time on two idle cores is ${formatMinutes(names)}`);
  return 0;
});

function choose(named: readonly SuiteName[], { since, release }: Options): Choice {
  if (named.length === 0 && since === undefined && !release)
    return new Map(FULL_SUITES.map((name) => [name, SUITES[name].about]));
  const choice = new Map(named.map((name) => [name, 'named']));
  if (release) for (const name of RELEASE_SUITES) choice.set(name, 'for a release');
  if (since === undefined) return choice;
  const root = process.cwd();
  for (const [name, [file, ...more]] of findTouchedSuites(listChangedFiles(since, root), root))
    choice.set(name, `for ${file}${more.length > 0 ? ` and ${more.length} more` : ''}`);
  return choice;
}

async function runSuites(names: readonly SuiteName[], isInstallOnly: boolean): Promise<number> {
  if (names.some(needsRoot) && process.getuid?.() !== 0) {
    // Passes the names instead of --since, so that root needs no git and makes the same choice.
    const args = [import.meta.filename, ...(isInstallOnly ? ['--install'] : []), ...names];
    return run(['sudo', 'env', ...listToolVariables(), process.execPath, ...args]);
  }
  const files = globSync('test/**/*.test.ts');
  try {
    await install(names, files);
  } catch (error) {
    return failWith(error, 1);
  }
  if (isInstallOnly) return 0;
  return Math.max(...names.flatMap((name) => commandsOf(name, files)).map(run));
}

function run([program = '', ...args]: readonly string[]): number {
  const { status, signal, error } = spawnSync(program, args, { stdio: 'inherit' });
  if (error) return fail(`cannot run ${program}: ${error.message}`, 1);
  return status ?? fail(`${program} was killed by ${signal}`, 1);
}

function fail(message: string, code: number): number {
  process.stderr.write(`suite: ${message}\n`);
  return code;
}

function failWith(error: unknown, code: number): number {
  return fail(error instanceof Error ? error.message : String(error), code);
}
