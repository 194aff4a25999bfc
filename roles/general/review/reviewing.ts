import * as z from 'zod';
import type { MeshEvent } from '../../../protocols/event.ts';
import { digestOf } from '../../../protocols/ids.ts';
import { retryIn, reviewCommandIn } from '../../policy/review.ts';
import type { ForgePullRequest, NumberedThing } from '../../ports/forge.ts';
import { cleanJson } from '../../text/markdown/untrusted.ts';
import { atHead, type StepContext } from '../context/step-context.ts';
import { numberedThing } from '../context/tool-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { unreadFiles } from '../diff/pages.ts';
import { scopeOf } from '../diff/scope.ts';
import { fenced } from '../prompts/fence.ts';
import { type Earlier, EarlierSchema, earlierOf, isOwnOpen } from './earlier.ts';
import { withFilesFollowed } from './follow-file.ts';
import { isLagging } from './lag.ts';
import { readPublished } from './published.ts';
import { recordedOf } from './recorded.ts';
import type { Review } from './remarks.ts';
import { allRemarks } from './restored.ts';

/** What a general reviews in a pull request, with the earlier remarks there. */
export const ReviewingSchema = z.object({
  /** Reviewed commit: the newest at the start of the review, whatever the event says. */
  head: z.string(),
  base: z.object({ ref: z.string(), sha: z.string() }).exactOptional(),
  /** Digest of `reviews.paths`, if the repository sets it. */
  paths: z.string().exactOptional(),
  /** Commits of the last complete review, if only what differs from it is to be read. */
  since: z.object({ base: z.string(), head: z.string() }).exactOptional(),
  /** Set if the forge does not show this node the pull request. */
  isUnconfirmed: z.literal(true).exactOptional(),
  earlier: z.array(EarlierSchema),
  /** For the model: the earlier remarks. Empty at the first review. */
  news: z.string(),
});
export type Reviewing = z.infer<typeof ReviewingSchema>;

export interface Beginning {
  /** Absent if the result is not shown at a pull request. */
  readonly reviewing?: Reviewing;
  /** Why there is nothing to review. */
  readonly skip?: string;
  /** Set if a later request for the same head must review it again. */
  readonly leftOut?: string;
}

type Target = Pick<Reviewing, 'head' | 'base' | 'paths'>;

/** Whether an event asks for the review of an open pull request. */
export function isReview({ data: { pullRequest, issue } }: Pick<MeshEvent, 'data'>): boolean {
  return pullRequest === undefined ? issue?.isPullRequest === true && issue.state === 'open' : isOpen(pullRequest);
}

function isOpen({ state, merged }: NonNullable<MeshEvent['data']['pullRequest']>): boolean {
  return state !== 'closed' && !merged;
}

/** Undefined if the task does not review a pull request. */
export async function beginReviewing(step: StepContext): Promise<Beginning | undefined> {
  const { task, site, parts } = step;
  const at = numberedThing(site);
  const { event, assignment, general } = task;
  if (at === undefined || assignment === undefined || site.repository === '' || !isReview(event)) return undefined;
  const pull = await unlessRefused(site.forge?.pullRequest(at, site.signal), site.signal);
  const current = currentOf(pull, step);
  if (current?.state === 'closed') return { skip: 'The pull request is closed.', leftOut: 'closed' };
  if (current === undefined || current.head.sha === '') return undefined;
  const paths = (await unlessRefused(site.reviewedPaths?.(), site.signal)) ?? [];
  const target: Target = {
    head: current.head.sha,
    base: { ref: current.base.ref, sha: current.base.sha },
    ...(paths.length > 0 && { paths: digestOf(paths, 12) }),
  };
  const { reviews } = await recordedOf(event.subject, parts, assignment.eventId);
  const own = reviews.filter((each) => each.general === general.name && !each.note.ofChecks && !each.isDead);
  const skip = reasonToSkip(own, target, event);
  if (skip !== undefined) return { skip };
  const last = lastComplete(own, target, event);
  const since = last && { base: last.note.base?.sha ?? current.base.sha, head: last.note.head };
  const begun = { ...target, ...(since && { since }), ...(pull === undefined && { isUnconfirmed: true as const }) };
  return withEarlier(begun, reviews, at, atHead(step, target));
}

/** Whether the pull request is still open at this head. If not, it gets no label and no check for it. */
export async function isStillThere({ head }: Reviewing, step: StepContext): Promise<boolean> {
  const { forge, signal } = step.site;
  const at = numberedThing(step.site);
  const pull = at && (await unlessRefused(forge?.pullRequest(at, signal), signal));
  const current = pull && currentOf(pull, step);
  return current === undefined || (current.state === 'open' && current.head.sha === head);
}

/** Whether the general has open remarks that the change may have settled. */
export function hasOpenRemarks({ reviewing }: { readonly reviewing?: Reviewing }): boolean {
  return reviewing?.earlier.some(isUndecided) === true;
}

function isUndecided(earlier: Earlier): boolean {
  return isOwnOpen(earlier) && !earlier.isReverted;
}

/** Returns the pull request as the forge shows it, unless the event knows more. */
function currentOf(pull: ForgePullRequest | undefined, { task: { event }, parts }: StepContext) {
  return pull === undefined || isLagging(pull, event, parts.tables) ? event.data.pullRequest : pull;
}

/** @param own the general's earlier reviews, oldest first */
function reasonToSkip(own: readonly Review[], target: Target, event: MeshEvent): string | undefined {
  const last = own.at(-1);
  const isKnown = last !== undefined && isOf(last, target, event);
  const retry = retryIn(event);
  if (retry !== undefined && retry.head !== target.head) return 'The pull request has a newer commit by now.';
  const isWanted = retry === undefined ? isAskedFor(event) : last?.incomplete !== undefined;
  return isKnown && !isWanted ? 'It has already reviewed this commit.' : undefined;
}

/** Older nodes do not record the base. It counts as unchanged, unless this event changed it. */
function isOf({ note }: Review, { head, base }: Target, event: MeshEvent): boolean {
  return note.head === head && (note.base?.ref ?? event.data.facts?.oldBase ?? base?.ref) === base?.ref;
}

function isAskedFor(event: MeshEvent): boolean {
  return reviewCommandIn(event) !== undefined || isRepeated(event);
}

/** Whether a person had this event processed again, or by these generals. */
function isRepeated(event: MeshEvent): boolean {
  return retryIn(event) === undefined && (event.causationid !== undefined || event.data.asked !== undefined);
}

/** Returns the review to start from: the last one for which a model read everything. Undefined: all is read. */
function lastComplete(own: readonly Review[], target: Target, event: MeshEvent): Review | undefined {
  const command = reviewCommandIn(event);
  if (isRepeated(event) || (command?.name === 'review' && command.isFull)) return undefined;
  const last = own.findLast(({ incomplete, degraded }) => incomplete === undefined && degraded === undefined);
  if (last === undefined || last.note.paths !== target.paths) return undefined;
  if (last.note.base === undefined && event.data.facts?.oldBase !== undefined) return undefined;
  // A repeated request for a known commit asks for a review of the whole change.
  return command !== undefined && isOf(last, target, event) ? undefined : last;
}

async function withEarlier(
  begun: Omit<Reviewing, 'earlier' | 'news'>,
  reviews: readonly Review[],
  at: NumberedThing,
  { task, site, manifest, parts }: StepContext,
): Promise<Beginning> {
  const { event, general } = task;
  const published = await readPublished(at, event, parts.threads, site.signal);
  const titles = new Map([[general.name, manifest.title]]);
  const remarks = allRemarks(reviews, published, { head: begun.head, titles, redact: site.redact });
  const known = earlierOf(remarks, published.threads, general.name);
  const scope = begun.since !== undefined || known.length > 0 ? await scopeOf(site, begun.since) : undefined;
  const commitsAt = (head: string) => {
    const base = reviews.findLast(({ note }) => note.head === head && note.base)?.note.base ?? begun.base;
    return { base: base?.sha ?? '', head };
  };
  const earlier = scope === undefined ? known : await withFilesFollowed(known, scope, commitsAt, site);
  const isUnchanged = scope?.since !== undefined && unreadFiles(scope.files, {}).length === 0;
  if (!isUnchanged) return { reviewing: { ...begun, earlier, news: remarksText(earlier) } };
  return { reviewing: { ...begun, earlier, news: '' }, skip: 'No new commit touches what this pull request changes.' };
}

function remarksText(earlier: readonly Earlier[]): string {
  const own = earlier.filter(isUndecided).map((each) => ({ id: each.id, ...shown(each) }));
  const others = earlier.filter((each) => !isOwnOpen(each)).map(shown);
  // These are the mesh's own answers, but models wrote them, about foreign texts.
  const told = (what: string, list: readonly object[]) => fenced(what, JSON.stringify(cleanJson(list).value, null, 1));
  return [
    own.length > 0 &&
      `Your remarks that are still open:\n${told('OPEN', own)}\nList in \`settled\` the ids of those that the current change has settled, and no others. Do not report any of them again.`,
    others.length > 0 &&
      `Remarked before by others, or closed by people; do not report it again:\n${told('KNOWN', others)}`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

function shown({ path, pathNow = path, line, severity, title, isAnswered }: Earlier) {
  const where = pathNow === undefined ? {} : { where: line === undefined ? pathNow : `${pathNow}:${line}` };
  const answered = isAnswered === true ? { answered: 'by people: read_comments shows their replies' } : {};
  return { severity, title, ...where, ...answered };
}
