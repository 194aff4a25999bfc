// What runs inside the Pod of a sandbox. In the repository's image, only a POSIX shell and `sleep`, `env`, `cat` and `rm`.
import { joinShellWords } from '#lib/shell-words.ts';
import { SANDBOX_HOME } from '../../shared/bubblewrap-args.ts';
import { LEASE_DIR, STORE_DIR } from '../../shared/pods.ts';
import { PACKAGES_DIR, UNPACK, WORK_DIR } from '../sandbox-args.ts';

/** All that a command can write to. */
export const SHARED_DIRS = [WORK_DIR, PACKAGES_DIR, SANDBOX_HOME, '/tmp', '/var/tmp', '/dev/shm'];

const LEASE_FILE = `${LEASE_DIR}/lease`;
export const LEASE_RENEWAL_MS = 10_000;
/** After this long without a renewal, the Pod ends. */
const LEASE_S = 90;

/** The first process of `tests`: it adopts orphans, and ends the Job when the node is gone. */
export const AWAIT_LEASE_END = `idle=0; while [ $idle -lt ${LEASE_S} ] && [ "$now" != end ]; do sleep 1; last=$now; [ ! -e ${LEASE_FILE} ] || read -r now < ${LEASE_FILE}; [ "$now" = "$last" ] && idle=$((idle + 1)) || idle=0; done`;
/** Its input ends with the node's connection. */
export const HOLD_LEASE = `while read -r line; do echo "$line" > ${LEASE_FILE}; done; echo end > ${LEASE_FILE}`;

/**
 * Reads its script from the first line of the input, because the API server logs the arguments of a process. After a
 * truncated line it prints no end mark.
 */
export const SHELL = `NL='\n'; IFS= read -r script || exit 0; eval "$script"`;

/** Kills every process of the container but the first one and the caller. */
const KILL_OTHERS = 'kill -9 -1 2>/dev/null';

interface Invocation {
  readonly argv: readonly string[];
  readonly cwd: string;
  /** A `PATH` is searched before the image's. */
  readonly env: Readonly<Record<string, string>>;
}

/** Returns a line for `SHELL` that runs a command, and has its exit code. */
export function toCommandLine(command: Invocation): string {
  return `exec 2>&1; ${invoke(command)} </dev/null; code=$?; ${KILL_OTHERS}; (exit $code)\n`;
}

/** The same for a step of an installation, whose processes stay for later steps and must not hold the connection. */
export function toStepLine(step: Invocation): string {
  return `log=/tmp/.step-$$; ${invoke(step)} > $log 2>&1; code=$?; cat $log; rm -f $log; (exit $code)\n`;
}

function invoke({ argv, cwd, env: { PATH, ...env } }: Invocation): string {
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const path = PATH === undefined ? '' : `${quote([`PATH=${PATH}`])}":$PATH" `;
  return `env -- ${path}${quote([...variables, '/bin/sh', '-c', 'cd -- "$0" && exec "$@"', cwd, ...argv])}`;
}

/** A word with a line break is always in single quotes. */
function quote(words: readonly string[]): string {
  return joinShellWords(words).replaceAll('\n', `'"$NL"'`);
}

export const INPUT_FILE = `${STORE_DIR}/input`;

/**
 * Returns a script for `helper` that replaces all files by those of stored archives and of the one on its input. It reads
 * the input first, because the API server answers no ping while input is pending.
 */
export function toUnpackScript(archives: readonly string[]): string {
  const dirs = SHARED_DIRS.join(' ');
  const files = archives.map((name) => `${STORE_DIR}/${name}`).join(' ');
  const clear = `find ${dirs} -mindepth 1 -delete 2>/dev/null || { chmod -R u+rwX ${dirs} && find ${dirs} -mindepth 1 -delete; }`;
  return `cat > ${INPUT_FILE} && { ${clear}; } && chmod 755 ${dirs} && cat ${files} ${INPUT_FILE} | { ${UNPACK}; }`;
}

/** Prints a line for each language of the image: its kind, its program, and the program's first line about its version. */
export const LIST_RUNTIMES = [
  'cd /; export GOTOOLCHAIN=local',
  'show() { kind=$1; program=$(command -v "$2") && shift 2 && echo $kind "$program" $("$program" "$@" 2>&1); }',
  'show node node --version; show python python3 --version; show go go version; show java java -version',
  // The programs in PATH are rustup's, which would try to download what a repository pins.
  'root=$(rustc --print sysroot 2>/dev/null) && show rust "$root/bin/rustc" --version; true',
].join('\n');
