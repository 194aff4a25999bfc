import { truncate } from '#lib/truncate.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { cleanText, defusePlain } from '../../context/markdown/commit-text.ts';
import type { Change, Plan } from './form.ts';

/** Long enough to be distinct, short enough for one line. */
const MAX_SLUG_CHARS = 40;
/** The subject is also the title of the pull request, for which forges allow 255 characters. */
const MAX_SUBJECT_CHARS = 200;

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

/** Whether the developer or a coding agent names a branch for the issue like this, whatever its title and kind were. */
export function isIssueBranch(branch: string, number: number, prefix = 'feature/'): boolean {
  return [prefix, 'feature/', 'bugfix/', 'feature/issue-'].some((each) => `${branch}-`.startsWith(`${each}${number}-`));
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

/** Formats the model's message as a defused commit message. A subject that is too long is repeated in the body. */
export function formatCommitMessage(
  text: string,
  { repository, issue }: { readonly repository: string; readonly issue: number },
  redact: Redact,
): string {
  const lines = cleanText(text, redact).split('\n');
  const first = lines[0]?.trim() ?? '';
  const subject = truncate(first, MAX_SUBJECT_CHARS) || `Work on issue ${issue}`;
  const body = lines
    .slice(first.length > MAX_SUBJECT_CHARS ? 0 : 1)
    .join('\n')
    .replace(/^\s*\n/, '');
  return `${defusePlain(`${subject}\n\n${body}`.trimEnd(), repository)}\n\nRefs #${issue}`;
}
