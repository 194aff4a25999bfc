import { sharedKey } from '../../../protocols/effects.ts';
import type { ChangedFile, Forge, ForgePullRequest } from '../../ports/forge.ts';
import type { ReviewThread } from '../../ports/review-threads.ts';
import { commentableLines } from '../tools/diff-lines.ts';
import { reading } from './note.ts';
import type { RemarkAtForge } from './plan.ts';
import type { Recorded } from './recorded.ts';
import type { Remark } from './remarks.ts';
import { placeAt, type ReadFile } from './repeats.ts';
import type { Written } from './said-about.ts';

export interface AtForge {
  readonly pull: ForgePullRequest;
  readonly threads: readonly ReviewThread[];
  readonly forge: Forge;
  readonly signal: AbortSignal;
}

/** Returns the key of the review of one head, the same for every node and event. */
export function reviewKey(subject: string, head: string) {
  return sharedKey(subject, `review ${head}`);
}

/**
 * Adds to remarks what became of them: whether a review contains them, whether people closed them, and where their
 * lines are by now.
 */
export async function remarksAtForge(
  remarks: readonly Remark[],
  { written }: Pick<Recorded, 'written'>,
  { pull, threads, forge, signal }: AtForge,
): Promise<readonly RemarkAtForge[]> {
  if (remarks.length === 0) return [];
  const files = new Map((await forge.changedFiles(pull, signal)).items.map((file) => [file.path, file]));
  const read = reading({ forge, repository: pull.repository, signal });
  const known: RemarkAtForge[] = [];
  for (const remark of remarks) {
    const thread = threads.find((each) => each.remark === remark.id);
    known.push({
      ...remark,
      posted: postedIn(written, remark.id) ?? (thread && 'on its line'),
      isInChange: remark.path !== undefined && files.has(remark.path),
      isClosed: !remark.isSettled && thread?.isResolved === true,
      thread: thread?.isResolved === false ? thread.id : undefined,
      lineNow: remark.isSettled ? undefined : await lineNow(remark, files, pull.head.sha, read),
    });
  }
  return known;
}

/** Returns the line for a comment on a remark. GitHub refuses comments on lines outside the diff. */
async function lineNow(
  { path, line, head }: Remark,
  files: ReadonlyMap<string, ChangedFile>,
  now: string,
  read: ReadFile,
): Promise<number | undefined> {
  const file = path === undefined ? undefined : files.get(path);
  if (path === undefined || line === undefined || file === undefined) return undefined;
  const place = await placeAt(now, { path, line, head }, read);
  return place?.isSame === true && commentableLines(file.patch ?? '').has(place.from) ? place.from : undefined;
}

/** Encodes the remarks that a review contains: their ids, with a `+` before those in its text. */
export function encodeRemarks({
  lines,
  grave,
}: {
  readonly lines: readonly Remark[];
  readonly grave: readonly Remark[];
}): string {
  return [...lines.map(({ id }) => id), ...grave.map(({ id }) => `+${id}`)].join(' ');
}

function postedIn(written: readonly Written[], id: string): RemarkAtForge['posted'] {
  const words = written.flatMap(({ kind, says }) => (kind === 'review' ? says.split(' ') : []));
  if (words.includes(id)) return 'on its line';
  return words.includes(`+${id}`) ? 'in its text' : undefined;
}
