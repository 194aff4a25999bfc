import type { ForgeCommit, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../../../context/markdown/outgoing.ts';

export interface ReleaseContents {
  /** Only merged ones are listed. */
  readonly pulls: readonly Pick<ForgePullRequest, 'number' | 'title' | 'author' | 'labels' | 'merged' | 'mergeSha'>[];
  /** All released commits, oldest first; may include those of the pull requests. */
  readonly commits: readonly ForgeCommit[];
  /** Commits that belong to a pull request. */
  readonly known?: ReadonlySet<string>;
  /** Whether the release contains more commits than were read. */
  readonly cut: boolean;
}

/**
 * In order of appearance. https://www.conventionalcommits.org ·
 * https://docs.github.com/repositories/releasing-projects-on-github/automatically-generated-release-notes
 */
const SECTIONS = ['Breaking changes', 'Features', 'Fixes', 'Documentation', 'Other changes'] as const;
type SectionName = (typeof SECTIONS)[number];

const TYPES: Readonly<Record<string, SectionName>> = {
  feat: 'Features',
  fix: 'Fixes',
  perf: 'Fixes',
  docs: 'Documentation',
};
/** Matches labels that contain one of these words. */
const BREAKING = /\b(breaking|incompatible)\b/i;
const LABELS: readonly (readonly [RegExp, SectionName])[] = [
  [BREAKING, 'Breaking changes'],
  [/\b(feature|enhancement)\b/i, 'Features'],
  [/\b(bug|bugfix|fix|security|regression)\b/i, 'Fixes'],
  [/\b(docs?|documentation)\b/i, 'Documentation'],
];
const SUBJECT = /^(?<type>\w+)(?:\([^)]*\))?(?<bang>!)?:\s*(?<rest>.+)$/;
/** Up to the next empty line or footer. */
const FOOTER = /^BREAKING[ -]CHANGE:[ \t]*(.+(?:\n(?![\w-]+(?:: | #)).+)*)/gm;
const MAX_LINES = 100;
const MAX_BREAKING_CHANGES = 10;

interface Line {
  readonly section: SectionName;
  readonly text: string;
}

/** Returns the release notes as Markdown, by kind of change; empty if nothing was released. */
export function formatReleaseNotes({ pulls, commits, known, cut }: ReleaseContents, redact: Redact): string {
  const merged = pulls.filter(({ merged: isMerged }) => isMerged).toSorted((a, b) => a.number - b.number);
  const covered = new Set([...(known ?? []), ...merged.flatMap(({ mergeSha }) => mergeSha ?? [])]);
  const direct = commits.filter(
    ({ sha, message }) => !covered.has(sha) && !/^Merge (pull request|branch) /.test(message),
  );
  const lines = [
    ...merged.map((pull) => formatPullLine(pull, redact)),
    ...direct.map((commit) => formatCommitLine(commit, redact)),
  ];
  if (lines.length === 0) return '';
  const shown = lines.slice(0, MAX_LINES);
  const more = lines.length - shown.length;
  const sections = SECTIONS.map((name) => [name, shown.filter(({ section }) => section === name)] as const);
  const parts = sections
    .filter(([, of]) => of.length > 0)
    .map(([name, of]) => `### ${name}\n${of.map(({ text }) => text).join('\n')}`);
  const rest = [
    more > 0 ? `and ${more} more changes.` : '',
    cut ? 'The release contains more changes than are listed here.' : '',
  ].filter(Boolean);
  return [...parts, ...rest].join('\n\n');
}

/**
 * Returns the breaking changes of a merged pull request, from the footers of its commits or else its title.
 * https://www.conventionalcommits.org, "Commit message with both ! and BREAKING CHANGE footer"
 */
export function findBreakingChanges(
  { title, labels }: Pick<ForgePullRequest, 'title' | 'labels'>,
  commits: readonly Pick<ForgeCommit, 'message'>[],
): readonly string[] {
  const footers = commits.flatMap(({ message }) => [...message.matchAll(FOOTER)].map(([, text = '']) => text.trim()));
  const subjects = [title, ...commits.map(({ message }) => message.split('\n')[0] ?? '')].map(parseSubject);
  const marked = subjects.filter(({ section }) => section === 'Breaking changes').map(({ rest }) => rest);
  const isLabelled = labels.some((label) => BREAKING.test(label));
  const changes = footers.length > 0 ? footers : isLabelled ? [parseSubject(title).rest] : marked;
  return [...new Set(changes)].slice(0, MAX_BREAKING_CHANGES);
}

function formatPullLine({ number, title, author, labels }: ReleaseContents['pulls'][number], redact: Redact): Line {
  const { section, rest } = parseSubject(title);
  const labelled = LABELS.find(([form]) => labels.some((label) => form.test(label)))?.[1];
  const isBreaking = section === 'Breaking changes' || labelled === 'Breaking changes';
  return {
    section: isBreaking ? 'Breaking changes' : (section ?? labelled ?? 'Other changes'),
    text: `- ${renderInline(rest, redact)} (#${number}, ${renderCode(author, redact)})`,
  };
}

function formatCommitLine({ sha, message, author }: ForgeCommit, redact: Redact): Line {
  const { section, rest } = parseSubject(message.split('\n')[0] ?? '');
  const isBreaking = /^BREAKING[ -]CHANGE:/m.test(message);
  return {
    section: isBreaking ? 'Breaking changes' : (section ?? 'Other changes'),
    text: `- ${renderInline(rest, redact)} (${renderCode(sha.slice(0, 7), redact)}, ${renderCode(author, redact)})`,
  };
}

function parseSubject(subject: string): { section?: SectionName; rest: string } {
  const { type = '', bang, rest } = SUBJECT.exec(subject)?.groups ?? {};
  const section = bang === '!' ? 'Breaking changes' : TYPES[type.toLowerCase()];
  // `Note: …` is not a type.
  if (rest === undefined || (section === undefined && !/^(chore|ci|build|refactor|style|test|revert)$/i.test(type))) {
    return { rest: subject };
  }
  return { rest, section };
}
