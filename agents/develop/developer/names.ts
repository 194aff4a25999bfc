import { truncate } from '#lib/truncate.ts';
import type { Change, Plan } from './form.ts';

/** Long enough to be distinct, short enough for one line. */
const MAX_SLUG_CHARS = 40;
const MAX_SUBJECT_CHARS = 72;
const MAX_BODY_CHARS = 3_000;

export interface BranchNameInput {
  readonly kind: Plan['kind'];
  /** Default: the kind and a slash. */
  readonly prefix?: string;
  /** Issue number. */
  readonly number: number;
  readonly title: string;
  /** Number of earlier developments of the issue; their branches may still exist. */
  readonly earlier?: number;
}

/**
 * Returns `feature/7-retry-limits`, and `feature/7-retry-limits-2` for the second development. Only the numbers make
 * branch names unique. Anyone may have written the title, so only its ASCII letters and digits are kept.
 */
export function buildBranchName({ kind, prefix = `${kind}/`, number, title, earlier = 0 }: BranchNameInput): string {
  const words = title
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  let slug = '';
  for (const word of words) {
    const longer = slug === '' ? word : `${slug}-${word}`;
    if (longer.length > MAX_SLUG_CHARS) break;
    slug = longer;
  }
  const name = slug || (words[0] ?? '').slice(0, MAX_SLUG_CHARS);
  return [`${prefix}${number}`, name, earlier === 0 ? '' : earlier + 1].filter((part) => part !== '').join('-');
}

/** Returns the changes whose text still counts: from the last one with `describesAll`. Empty text replaces nothing. */
function selectCurrentChanges(all: readonly Change[], field: keyof ChangeText): readonly Change[] {
  const changes = all.filter((change) => change[field].trim() !== '');
  const start = changes.findLastIndex(({ describesAll }) => describesAll === true);
  return changes.slice(Math.max(0, start));
}

type ChangeText = Pick<Change, 'commitMessage' | 'notes'>;

/**
 * Describes a change that took several answers. Later answers describe only their fix or their part, so the first one
 * with a file provides the commit message and the notes are concatenated, unless an answer sets `describesAll`.
 */
export function describeChanges(changes: readonly Change[]): ChangeText {
  const counted = selectCurrentChanges(changes, 'commitMessage');
  const notes = [...new Set(selectCurrentChanges(changes, 'notes').map((each) => each.notes.trim()))];
  const isRepeatedLater = (text: string, at: number) => notes.slice(at + 1).some((later) => later.includes(text));
  const isNaming = ({ files, tests, remove, describesAll }: Change) =>
    describesAll === true || files.length + tests.length + remove.length > 0;
  return {
    commitMessage: (counted.find(isNaming) ?? counted[0])?.commitMessage ?? '',
    notes: notes.filter((text, at) => !isRepeatedLater(text, at)).join('\n\n'),
  };
}

/** Returns the model's latest new description of an open pull request. */
export function findNewDescription(changes: readonly Change[]): string | undefined {
  return changes.map(({ description }) => description?.trim()).findLast(Boolean);
}

/**
 * Formats the model's message as a commit message: subject, blank line, body. Removes control and bidirectional
 * characters and everything that the forge or git would act on: trailers like `Co-authored-by:`, directives that skip
 * checks, keywords that close issues, and mentions.
 */
export function formatCommitMessage(text: string, issue: number): string {
  const [first = '', ...rest] = stripDirectives(text).trim().split('\n');
  const subject = truncate(first.trim(), MAX_SUBJECT_CHARS) || `Work on issue ${issue}`;
  const body = withoutTrailers(rest.join('\n')).trim();
  return [subject, truncate(body, MAX_BODY_CHARS), `Refs #${issue}`].filter((part) => part !== '').join('\n\n');
}

/**
 * Sanitizes the model's description of a change without truncating it. It becomes part of a commit message where pull
 * requests are squashed.
 * @param issue the only one that the text may close
 */
export function sanitizeDescription(text: string, issue?: number): string {
  return withoutTrailers(stripDirectives(text, issue)).trim();
}

/** Removes trailers like `Co-authored-by:`. */
function withoutTrailers(text: string): string {
  const lines = text.split('\n').filter((line) => !/^[A-Za-z][A-Za-z-]*(-by|-to|-in|-for):/i.test(line.trim()));
  return lines.join('\n');
}

const INVISIBLE_CHARS = /[\p{Cc}\p{Cf}]/gu;
const SKIP_CI_DIRECTIVE =
  /\[\s*(skip ci|ci skip|no ci|skip actions|actions skip|skip-checks)\s*\]|skip-checks:\s*true/gi;
const CLOSING_KEYWORD = /\b(close[sd]?|fix(?:e[sd])?|resolve[sd]?):?\s+((?:[\w.-]+\/[\w.-]+)?#\d+|https?:\/\/\S+)/gi;

/**
 * Removes invisible characters and what the forge or git would act on.
 * @param issue the only one that the text may close
 */
export function stripDirectives(text: string, issue?: number): string {
  const visible = text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(INVISIBLE_CHARS, (character) => (character === '\n' || character === '\t' ? character : ''))
    .replaceAll(SKIP_CI_DIRECTIVE, '');
  return stripClosingKeywords(visible, issue).replaceAll(/(^|[^\w`])@(?=[A-Za-z0-9])/g, '$1');
}

function stripClosingKeywords(text: string, issue?: number): string {
  return text.replaceAll(CLOSING_KEYWORD, (whole, verb: string, reference: string) =>
    reference === `#${issue}` ? whole : `${verb} issue ${reference.replace(/^#/, '')}`,
  );
}
