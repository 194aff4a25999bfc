/** One program call of a script. Words keep their quotes, so that a shell reads them as before. */
export interface ShellCommand {
  /** Assignments such as `TZ=UTC`. */
  readonly env: readonly string[];
  readonly words: readonly string[];
}

const MAX_SCRIPT_CHARS = 4_000;
const TOKEN = /\s*(&&|\|\|?|;|(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|\$\([^()]*\)|[^\s;&|()<>`'"\\])+)/gy;
const SILENCING = / (?:2>&1|[12]?> ?\/dev\/null)/g;
const ASSIGNMENT = /^[A-Za-z_]\w*=/;
/** Programs that only run the rest of the command. */
const LAUNCHER =
  /^(?:cross-env|env|(?:npx|bunx)(?: (?:--no|--no-install|--yes|-y))*|(?:npm|pnpm|yarn) exec)(?: --)?(?= [^-])/;
const COVERAGE_TOOL = /^(?:c8|nyc)$/;
const COVERED_PROGRAM = /^(?:node|tsx|npm|pnpm|yarn|npx|cross-env|run-s|_?mocha|ts-mocha|ava|tape?|borp|jest|vitest)$/;

/**
 * Splits a script into the commands that run in its directory if all succeed, without launchers and coverage tools.
 * Returns undefined for syntax such as subshells, redirections and background jobs.
 */
export function parseScript(script: string): ShellCommand[] | undefined {
  if (script.length > MAX_SCRIPT_CHARS) return undefined;
  const text = script.replaceAll(SILENCING, '').trim().replaceAll('\n', ';');
  const tokens = [...text.matchAll(TOKEN)];
  if (tokens.map(([all]) => all).join('') !== text) return undefined;
  const commands: string[][] = [];
  let words: string[] = [];
  commands.push(words);
  for (const [, token = ''] of tokens) {
    if (token === 'cd' && words.length === 0) break;
    if (!/^[;&|]/.test(token)) words.push(token);
    else {
      words = [];
      // What follows `|` formats the output, and what follows `||` handles a failure.
      if (!token.startsWith('|')) commands.push(words);
    }
  }
  return commands.map((each) => unwrap({ env: [], words: each })).filter((each) => each.words.length > 0);
}

function unwrap({ env, words }: ShellCommand): ShellCommand {
  const [first = '', ...rest] = words;
  if (ASSIGNMENT.test(first)) return unwrap({ env: [...env, first], words: rest });
  const launcher = LAUNCHER.exec(words.join(' '))?.[0];
  if (launcher !== undefined) return unwrap({ env, words: words.slice(launcher.split(' ').length) });
  const start = COVERAGE_TOOL.test(first) ? words.findIndex((word) => COVERED_PROGRAM.test(word)) : -1;
  if (start === -1) return { env, words };
  const covered = unwrap({ env, words: words.slice(start) });
  // nyc may load the compiler that the tests need.
  const loaders = words
    .slice(0, start)
    .filter((word, at) => /^--require\b/.test(word) || words[at - 1] === '--require');
  return loaders.length === 0
    ? covered
    : { ...covered, words: [first, ...loaders, '--check-coverage=false', ...covered.words] };
}

export function unquote(word: string): string {
  return word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2');
}
