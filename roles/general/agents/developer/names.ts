import type { Plan } from './form.ts';

/** Long enough to be distinct, short enough for one line. */
const SLUG_CHARS = 40;
const SUBJECT_CHARS = 72;
const BODY_CHARS = 3_000;

export interface BranchOf {
  readonly kind: Plan['kind'];
  /** Issue number. */
  readonly number: number;
  readonly title: string;
  /** Number of earlier developments of the issue; their branches may still exist. */
  readonly earlier?: number | undefined;
}

/**
 * Returns `feature/7-retry-limits`, and `feature/7-retry-limits-2` for the second development. Only the numbers make
 * branch names unique. Anyone may have written the title, so only its ASCII letters and digits are kept.
 */
export function branchName({ kind, number, title, earlier = 0 }: BranchOf): string {
  const words = title
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  let slug = '';
  for (const word of words) {
    const longer = slug === '' ? word : `${slug}-${word}`;
    if (longer.length > SLUG_CHARS) break;
    slug = longer;
  }
  const name = slug || (words[0] ?? '').slice(0, SLUG_CHARS);
  return [`${kind}/${number}`, name, earlier === 0 ? '' : earlier + 1].filter((part) => part !== '').join('-');
}

/**
 * Formats the model's message as a commit message: subject, blank line, body. Removes control and bidirectional
 * characters and everything that the forge or git would act on: trailers like `Co-authored-by:`, directives that skip
 * checks, keywords that close issues, and mentions.
 */
export function commitMessage(text: string, issue: number): string {
  const [first = '', ...rest] = harmless(text).trim().split('\n');
  const subject = shorten(first.trim(), SUBJECT_CHARS) || `Work on issue ${issue}`;
  const body = withoutTrailers(rest.join('\n')).trim();
  return [subject, shorten(body, BODY_CHARS), `Refs #${issue}`].filter((part) => part !== '').join('\n\n');
}

/**
 * Cleans the model's description of a change without shortening it. It becomes part of a commit message where pull
 * requests are squashed.
 */
export function prose(text: string): string {
  return withoutTrailers(harmless(text)).trim();
}

/** Removes trailers like `Co-authored-by:`. */
function withoutTrailers(text: string): string {
  const lines = text.split('\n').filter((line) => !/^[A-Za-z][A-Za-z-]*(-by|-to|-in|-for):/i.test(line.trim()));
  return lines.join('\n');
}

const UNSEEN = /[\p{Cc}\p{Cf}]/gu;
const SKIPS = /\[\s*(skip ci|ci skip|no ci|skip actions|actions skip|skip-checks)\s*\]|skip-checks:\s*true/gi;
const CLOSES = /\b(close[sd]?|fix(?:e[sd])?|resolve[sd]?)(:?\s+)((?:[\w.-]+\/[\w.-]+)?#\d+|https?:\/\/\S+)/gi;

/** Removes invisible characters and what the forge or git would act on. */
export function harmless(text: string): string {
  return text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(UNSEEN, (character) => (character === '\n' || character === '\t' ? character : ''))
    .replaceAll(SKIPS, '')
    .replaceAll(CLOSES, (_, verb: string) => `${verb} an issue`)
    .replaceAll(/(^|[^\w`])@(?=[A-Za-z0-9])/g, '$1');
}

function shorten(text: string, most: number): string {
  const characters = [...text];
  return characters.length <= most
    ? text
    : `${characters
        .slice(0, most - 1)
        .join('')
        .trimEnd()}…`;
}
