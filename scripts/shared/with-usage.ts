/**
 * Runs a command-line tool of this repository. `--help` prints the usage and exits with 0. For an unknown argument the
 * tool prints the error and the usage, and exits with 2.
 */
export async function withUsage(usage: string, main: () => Promise<number>): Promise<number> {
  if (process.argv.slice(2).some((argument) => argument === '--help' || argument === '-h')) {
    process.stdout.write(`${usage.trimEnd()}\n`);
    return 0;
  }
  try {
    return await main();
  } catch (error) {
    if (!isParseArgsError(error)) throw error;
    process.stderr.write(`${error.message}\n\n${usage.trimEnd()}\n`);
    return 2;
  }
}

/** Whether `parseArgs` of node:util threw the error. */
function isParseArgsError(error: unknown): error is Error {
  return error instanceof TypeError && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS_');
}
