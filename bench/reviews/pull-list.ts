import { InputError } from './input-error.ts';

export interface ListedPull {
  readonly name: string;
  /** Where the commits come from, if the list says so; only shown to people. */
  readonly origin?: string;
  readonly base: string;
  readonly head: string;
}

/** Each gets a repository of its own at the stand-in for GitHub. */
const MAX_PULLS = 200;

/**
 * Parses lines of `BASE HEAD`, `NAME BASE HEAD` or `NAME ORIGIN BASE HEAD`; `#` begins a comment line.
 * @throws InputError
 */
export function parsePullList(text: string, file: string): readonly ListedPull[] {
  const pulls = text.split('\n').flatMap((line, index): ListedPull[] => {
    const words = line.trim().split(/\s+/);
    if (line.trim() === '' || words[0]?.startsWith('#')) return [];
    const [base, head] = words.slice(-2);
    if (base === undefined || head === undefined || words.length > 4) {
      throw new InputError(`${file}:${index + 1}: write BASE HEAD, NAME BASE HEAD or NAME ORIGIN BASE HEAD`);
    }
    const [name = `line-${index + 1}`, origin] = words.slice(0, -2);
    return [{ name, origin, base, head }];
  });
  if (pulls.length === 0 || pulls.length > MAX_PULLS) {
    throw new InputError(`${file} lists ${pulls.length} pull requests: list 1 to ${MAX_PULLS}`);
  }
  return pulls;
}
