import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { loadRepositorySettings } from '../../../context/settings/repository-settings.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';

/** The commit conventions of a repository. */
export interface CommitConventions {
  /** Subjects that people wrote on the default branch, newest first. */
  readonly subjects: readonly string[];
  readonly signOff: boolean;
}

export interface CommitConventionsSource {
  readonly repository: string;
  /** The default branch, if the event names it. */
  readonly branch?: string;
  readonly forge?: SealedForge;
  readonly signal: AbortSignal;
}

const HISTORY_LIMIT = 50;
const MAX_SUBJECT_CHARS = 120;
/** The smallest sample that establishes a convention. */
const MIN_SUBJECTS = 5;
/** https://www.conventionalcommits.org/en/v1.0.0/, with the types of commitlint's preset. */
const CONVENTIONAL = /^(?:build|chore|ci|docs|feat|fix|perf|refactor|revert|style|test)(?:\([^()]+\))?!?: \S/;
/** Also matches custom types. */
const TYPED = /^[a-z]+(?:\([^()]+\))?!?: \S/;
const MADE_BY_GIT = /^(?:Merge|Revert) /;

/** @throws MeshError while the forge is unavailable */
export async function loadCommitConventions(source: CommitConventionsSource): Promise<CommitConventions> {
  const { repository, branch, forge, signal } = source;
  const query = { repository, ...(branch && { branch }), limit: HISTORY_LIMIT };
  const commits = (await unlessRefused(forge?.history?.(query, signal), signal)) ?? [];
  const subjects = commits
    .filter(({ author }) => !author.endsWith('[bot]'))
    // The forge adds the number of a squashed pull request. A model would invent one.
    .map(({ message }) => (message.split('\n', 1)[0] ?? '').slice(0, MAX_SUBJECT_CHARS).replace(/ \(#\d+\)$/, ''))
    .filter((subject) => subject !== '' && !MADE_BY_GIT.test(subject));
  return { subjects, signOff: (await loadRepositorySettings(source)).signOff === true };
}

/** Adds a Conventional Commits type if two thirds of the subjects have one, because CI may then require it. */
export function applyCommitConventions(
  message: string,
  type: 'feat' | 'fix' | 'docs',
  { subjects }: CommitConventions,
): string {
  const text = message.trim();
  const typed = subjects.filter((subject) => CONVENTIONAL.test(subject)).length;
  const isWanted = subjects.length >= MIN_SUBJECTS && typed * 3 >= subjects.length * 2;
  if (!isWanted || text === '' || TYPED.test(text)) return text;
  // A word with inner capitals is a name and keeps its case.
  return `${type}: ${text.replace(/^\p{Lu}\p{Ll}*(?=\s|$)/u, (word) => word.toLowerCase())}`;
}
