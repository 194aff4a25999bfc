import { sharedKey } from '../../../protocols/effects.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { retryIn } from '../../policy/review.ts';
import type { ChangedFile, Forge, ForgePullRequest } from '../../ports/forge.ts';
import type { ReviewThread } from '../../ports/review-threads.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { commentableLines } from '../diff/lines.ts';
import type { Written } from './history.ts';
import { reading } from './note.ts';
import type { RemarkAtForge } from './plan.ts';
import type { Recorded } from './recorded.ts';
import { hasId, type Remark } from './remarks.ts';
import { placeAt, type ReadFile } from './repeats.ts';

export interface AtForge {
  readonly pull: ForgePullRequest;
  readonly threads: readonly ReviewThread[];
  readonly forge: Forge;
  readonly signal: AbortSignal;
}

/**
 * Returns the key of the review of one head, the same for every node. A retry and a changed base read lines for the
 * first time, so they get a review of their own.
 */
export function reviewKey(subject: string, head: string, event: MeshEvent) {
  const isFurther = retryIn(event) !== undefined || event.data.facts?.oldBase !== undefined;
  return sharedKey(subject, isFurther ? `review ${head} ${event.id}` : `review ${head}`);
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
  const commits = { base: pull.base.sha, head: pull.head.sha };
  // Without the diff, remarks appear in the summary alone.
  const changed = await unlessRefused(forge.changedFiles({ ...pull, commits }, signal), signal);
  const files = new Map(changed?.items.map((file) => [file.path, file]));
  const read = reading({ forge, repository: pull.repository, signal });
  const known: RemarkAtForge[] = [];
  for (const remark of remarks) {
    const thread = threads.find((each) => hasId(remark, each.remark));
    known.push({
      ...remark,
      posted: postedIn(written, remark) ?? (thread && 'on its line') ?? (remark.isRestored ? 'in its text' : undefined),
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

function postedIn(written: readonly Written[], remark: Remark): RemarkAtForge['posted'] {
  const words = written.flatMap(({ kind, says }) => (kind === 'review' ? says.split(' ') : []));
  if (words.some((word) => hasId(remark, word))) return 'on its line';
  return words.some((word) => word.startsWith('+') && hasId(remark, word.slice(1))) ? 'in its text' : undefined;
}
