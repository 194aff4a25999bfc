// npm run suite -- [--list | --install] SUITE...: what .ci/run and .ci/full call for a suite.
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { withUsage } from '../shared/with-usage.ts';
import { install } from './install.ts';
import { commandsOf, FULL_SUITES, isSuite, needsRoot, SUITE_NAMES, SUITES, type SuiteName } from './suites.ts';
import { listToolVariables } from './tools.ts';

const describe = (names: readonly SuiteName[]) =>
  names.map((name) => `  ${name.padEnd(17)}${SUITES[name].about}`).join('\n');

const USAGE = `usage: .ci/full [SUITE...]

Installs what the suites need, runs them, and prints the time of each. Without a name, runs these:

${describe(FULL_SUITES)}

The gate, .ci/run, has the others:

${describe(SUITE_NAMES.filter((name) => SUITES[name].isGate))}

To install without running: npm run suite -- --install SUITE...
See docs/testing.md.`;

process.exitCode = await withUsage(USAGE, async () => {
  const { values, positionals } = parseArgs({
    options: { list: { type: 'boolean' }, install: { type: 'boolean' } },
    allowPositionals: true,
  });
  const unknown = positionals.filter((name) => !isSuite(name));
  if (unknown.length > 0) return fail(`unknown suite: ${unknown.join(', ')}\n\n${USAGE}`, 2);
  const names = positionals.length > 0 ? positionals.filter(isSuite) : FULL_SUITES;
  if (values.list) {
    console.log(names.join('\n'));
    return 0;
  }
  if (names.some(needsRoot) && process.getuid?.() !== 0)
    return run(['sudo', 'env', ...listToolVariables(), ...process.argv]);
  const files = globSync('test/**/*.test.ts');
  try {
    await install(names, files);
  } catch (error) {
    return fail(error instanceof Error ? error.message : String(error), 1);
  }
  if (values.install) return 0;
  return Math.max(...names.flatMap((name) => commandsOf(name, files)).map(run));
});

function run([program = '', ...args]: readonly string[]): number {
  const { status, signal, error } = spawnSync(program, args, { stdio: 'inherit' });
  if (error) return fail(`cannot run ${program}: ${error.message}`, 1);
  return status ?? fail(`${program} was killed by ${signal}`, 1);
}

function fail(message: string, code: number): number {
  process.stderr.write(`suite: ${message}\n`);
  return code;
}
