import { resolvePath } from '#lib/resolve-path.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { parseToxVariable, TOX_ROOT, TOX_TEMP_DIR, type ToxEnvironment } from '#protocols/repositories/tox.ts';
import { withCountOptions } from './suite.ts';

// tox itself would create environments from the network, and the packages are already installed.

export interface ShellCommand {
  readonly shown: string;
  /** With the options for counting tests. */
  readonly script: string;
}

const INSTALLATION = /\b(?:pip|poetry|pdm) install\b|\b(?:uv|pdm|poetry) sync\b/;
/** The sandbox's own environment depends on these, or they would discard the compiled packages. */
const RESERVED_VARIABLE = /^(?:VIRTUAL_ENV|PYTHONHOME|PYTHONPYCACHEPREFIX|(?:UV|PIP)_\w+)$/;

/** Undefined if there are no commands, or if they need tox itself. */
export function buildToxCommand(tox: ToxEnvironment): ShellCommand | undefined {
  const lines = tox.read('commands');
  const usable = lines.filter((line) => line !== undefined).filter((line) => !INSTALLATION.test(line));
  if (lines.length === 0 || usable.length < lines.length) return undefined;
  const [changeDir = ''] = tox.read('change_dir');
  // Projects leave their directory to test an installed copy, but the working tree must be tested.
  const relative = changeDir.replace(TOX_ROOT, '.');
  const dir = relative.startsWith('/') ? '' : (resolvePath('', relative) ?? '');
  const root = dir === '' ? '.' : dir.replaceAll(/[^/]+/g, '..');
  const commands = usable.map((line) =>
    line
      .replace(/^[-!]\s*/, '')
      .replaceAll(TOX_ROOT, root)
      .replace(new RegExp(` --basetemp[= ]["']?${TOX_TEMP_DIR}\\S*`), '')
      .replace(/^(?:python3? -m )?(?:pytest|py\.test)(?= |$)/, 'python3 -m pytest')
      .replace(/^python /, 'python3 '),
  );
  return withToxVariables(tox, dir === '' ? commands : [`cd ${joinShellWords([dir])}`, ...commands]);
}

/** Joins commands, and sets the variables of `set_env` for them. */
export function withToxVariables(tox: ToxEnvironment | undefined, commands: readonly string[]): ShellCommand {
  const variables = new Map((tox?.read('set_env') ?? []).map(parseToxVariable).filter((each) => each !== undefined));
  const assignments = [...variables]
    .filter(([name, value]) => value !== '' && !RESERVED_VARIABLE.test(name))
    .map(([name, value]) => `${name}=${quote(value)}`)
    .join(' ');
  const start = [
    [assignments, ...commands].some((each) => each.includes(TOX_TEMP_DIR)) ? `mkdir -p ${TOX_TEMP_DIR} && ` : '',
    assignments === '' ? '' : commands.length === 1 ? `${assignments} ` : `export ${assignments} && `,
  ].join('');
  const shown = commands.join(' && ');
  return { shown: start + shown, script: start + withCountOptions(shown) };
}

/** Leaves only the project's directory and the inherited variables to the shell. */
function quote(value: string): string {
  const parts = value.replaceAll(TOX_ROOT, '$PWD').split(/(\$(?:PWD|PATH|HOME)\b)/);
  return parts.map((part, at) => (at % 2 === 1 ? `"${part}"` : part && joinShellWords([part]))).join('');
}
