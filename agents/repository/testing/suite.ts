/** The tests of one directory and the command that runs them. */
export interface TestSuite {
  /** Working directory of the command; the root is the empty string. */
  readonly folder: string;
  readonly argv: readonly string[];
  /** The command as people type it, without the options added for counting tests. */
  readonly shown: string;
  /** The file that this command was derived from. */
  readonly because: string;
  /** Directories of the modules that it depends on, directly or transitively. */
  readonly needs?: readonly string[];
  /** Directories of modules that it can import without declaring them. */
  readonly mayNeed?: readonly string[];
}

/** The sandbox returns report files with names like this. */
export const JUNIT_OPTION = '--junitxml=/tmp/TEST-pytest.xml';

/** `go test -json` prints an event for each line of output. */
const GO_JSON_OUTPUT_BYTES = 32 * 2 ** 20;

/** Returns how many bytes to keep from the end of the output, so that no test counts are cut off. */
export function getOutputLimit({ argv }: TestSuite, defaultBytes: number): number {
  return argv.join(' ').includes('go test -json') ? GO_JSON_OUTPUT_BYTES : defaultBytes;
}

/** Adds the options that a runner needs to report how many tests ran. Compound commands remain unchanged. */
export function withCountOptions(command: string): string {
  if (/[;&|<>`$()\n]/.test(command)) return command;
  if (/^go test(?= |$)/.test(command)) return command.replace('go test', 'go test -json');
  return /^(?:python3? -m )?pytest(?= |$)/.test(command) ? `${command} ${JUNIT_OPTION}` : command;
}

/** Returns the command as people type it at the root of the repository. */
export function formatCommand({ folder, shown }: TestSuite): string {
  return folder === '' ? shown : `cd ${folder} && ${shown}`;
}
