import type { TestSuite } from '../repository/testing/suite.ts';
import { toSentence } from './causes.ts';
import { detectTestLanguage } from './file-roles.ts';
import type { RunTests } from './run-tests.ts';

const VERSION_COMMANDS: Readonly<Record<string, string>> = {
  JavaScript: 'echo Node $(node --version)',
  Python: 'python3 --version',
  Go: 'go version',
  Rust: 'rustc --version',
  Java: 'java -version',
};

/** Asks the sandbox which version of its language a file is tested with, such as `Python 3.15.1`. */
export async function readRuntime(path: string, suite: TestSuite, run: RunTests): Promise<string | undefined> {
  const shown = /\bbun\b/.test(suite.shown)
    ? 'echo Bun $(bun --version)'
    : VERSION_COMMANDS[detectTestLanguage(path) ?? ''];
  if (shown === undefined) return undefined;
  const { report, output } = await run({ ...suite, argv: ['sh', '-c', shown], shown }, new Map());
  return report.exitCode === 0
    ? output.split('\n').find((line) => /^\w+ .*\d/.test(line) && !line.startsWith('Picked up'))
    : undefined;
}

/** Adds the runtime to the reason why a test did not run, because valid code fails on an old one. */
export async function nameRuntime(reason: string, path: string, suite: TestSuite, run: RunTests): Promise<string> {
  const runtime = await readRuntime(path, suite, run);
  return runtime === undefined ? reason : `${reason} ${toSentence(`The runtime was ${runtime}`)}`;
}
