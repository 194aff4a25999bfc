import type { BranchBody } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey } from '#protocols/effects/effects.ts';
import { hasCategory } from '#protocols/errors.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { renderBlocks, renderCode } from '../../context/markdown/outgoing.ts';
import { formatFooter, formatHeading, joinBlocks, type Signature } from '../../context/markdown/result-comment.ts';
import { resolveManifest } from '../../context/prompts/manifests.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { markQuestion } from '../../repository/issues/own-questions.ts';
import { performPlan } from '../../review/default-workflow/publish.ts';
import { recordGeneration } from '../tables/generations.ts';
import { describeChanges, findNewDescription, formatCommitMessage } from './names.ts';
import { formatRefusedFiles } from './protected-paths.ts';
import {
  type AssignedTask,
  buildCommit,
  type ChangeSet,
  collectPaths,
  formatWaiver,
  type PublishParts,
} from './publish.ts';
import { updateDescription } from './pull/description.ts';
import { type AskedPlaces, type PullAnswer, placeAnswer, toAskedPlaces } from './pull/places.ts';
import { formatChangedTests, recordReportedTests } from './pull/reported-tests.ts';
import { type DeveloperState, isIssueRevision, type ReviewFeedback } from './state.ts';
import { formatAddedPackages } from './writing/dependencies.ts';

type Attribution = Omit<Analysis, 'answer' | 'usage'>;

export const RULES_ATTRIBUTION: Attribution = { engine: 'offline-rules' };

/**
 * Publishes the outcome of a review, or of a newly approved issue text: another commit on the branch if anything
 * changed, and an answer.
 * @returns a summary of the outcome
 */
export async function publishAnswer(
  changeSet: ChangeSet,
  state: DeveloperState & { readonly review: ReviewFeedback },
  work: AssignedTask,
  parts: PublishParts,
): Promise<string | Wait> {
  const { number } = state.review;
  const by: Attribution = state.model === '' ? RULES_ATTRIBUTION : { engine: 'model', model: state.model };
  const { notes, commitMessage } = describeChanges(state.changes);
  const reply = (lead: string, more: Partial<PullAnswer> = {}) => {
    const answer = { lead: joinBlocks([...formatPreamble(state), lead]), ...more, number, by };
    return postAnswer(answer, toAskedPlaces(state.review), work, parts);
  };
  if (state.changes.length === 0) {
    const wait = await reply(`No changes were made: ${state.feedback}`);
    return wait ?? `No changes were made in #${number}: ${state.gaveUp ?? state.feedback}`;
  }
  const sha = changeSet.files.size === 0 ? undefined : await pushUpdate(changeSet, state, work, parts);
  await recordChanges(state, work, parts);
  const refused = formatRefusedFiles(state, parts.redact);
  if (sha === undefined) {
    const lead = notes === '' && refused === '' ? 'No changes are needed.' : 'No changes were made.';
    const wait = await reply(lead, { notes, details: refused });
    return wait ?? `Replied on #${number} without changes.`;
  }
  const details = joinBlocks([
    refused,
    formatAddedPackages(state.added, parts.redact),
    await formatChangedTests({ number, sha }, state, work, parts),
    formatWaiver(state, parts.redact),
  ]);
  const { merge } = state.review;
  const merged = merge === undefined ? '' : `, which merges ${renderCode(merge.branch, parts.redact)}`;
  const origin = { repository: work.event.repository, issue: state.issue.number };
  const [subject = ''] = formatCommitMessage(commitMessage, origin, parts.redact).split('\n');
  const wait = await reply(`In ${renderCode(sha.slice(0, 7), parts.redact)}${merged}:`, { notes, subject, details });
  if (wait !== undefined) return wait;
  await recordReportedTests({ number, sha }, state, work, parts);
  // A person's pull request has no generation.
  if (state.review.generationId !== '') {
    const description = findNewDescription(state.changes);
    await updateDescription({ number, sha, subject, notes, description, evidence: details }, work, parts);
  }
  return `Updated #${number} with commit ${sha.slice(0, 7)}.`;
}

/** A reviewer knows what is being answered; a person who approved a new issue text needs to see that it was used. */
function formatPreamble({
  review,
  issue,
  waivedBy,
}: DeveloperState & { readonly review: ReviewFeedback }): readonly string[] {
  if (!isIssueRevision(review)) return [review.reason ?? ''];
  return [`For the ${waivedBy === undefined ? 'newly approved' : 'updated'} text of issue ${issue.number}:`];
}

export interface DeveloperReply {
  readonly text: string;
  /** The pull request, or the issue if there is none. */
  readonly number: number;
  readonly by: Attribution;
  /** Deduplicates a notice that several tasks may post. */
  readonly key?: EffectKey;
  /** Agents that read the issue later see the text before the replies to it. */
  readonly isQuestion?: boolean;
}

/** Replies once in each thread that has a request, and once on the pull request itself. */
export async function postAnswer(
  { number, by, ...answer }: PullAnswer & Pick<DeveloperReply, 'number' | 'by'>,
  asked: AskedPlaces,
  work: AssignedTask,
  parts: PublishParts,
): Promise<Wait | undefined> {
  const { event } = work;
  const below: string[] = [];
  for (const { thread, text } of placeAnswer(answer, parts.effects.serves('reply') ? asked : { threads: [] })) {
    if (thread === undefined) {
      below.push(text);
      continue;
    }
    const target = { repository: event.repository, number, comment: thread };
    const body = renderBlocks(text, parts.redact);
    const reply = { name: `reply-${thread}`, kind: 'reply', target, body, hops: event.hops + 1 } as const;
    try {
      const refused = await performPlan([reply], createStepContext(work, parts));
      if (isWait(refused)) return refused;
    } catch (error) {
      // The thread was deleted in the meantime.
      if (!hasCategory(error, 'not-found')) throw error;
      below.push(text);
    }
  }
  return below.length === 0 ? undefined : postReply({ text: joinBlocks(below), number, by }, work, parts);
}

/** Posts one comment per task. Returns a wait while an approval that the manifest requires is pending. */
export async function postReply(
  { text, number, by, key, isQuestion }: DeveloperReply,
  work: AssignedTask,
  parts: PublishParts,
): Promise<Wait | undefined> {
  const { event, general } = work;
  const { effects, manifests, redact } = parts;
  if (!effects.serves('comment')) return undefined;
  const { title } = resolveManifest(general, manifests);
  const signature: Signature = { general: general.name, title, redact };
  const blocks = renderBlocks(text, redact);
  const body = joinBlocks([
    formatHeading(signature),
    isQuestion ? markQuestion(blocks) : blocks,
    formatFooter(by, signature),
  ]);
  const target = {
    repository: event.repository,
    number,
    ...(key === undefined && { since: locateEvent(event).since }),
  };
  const comment = { name: 'answer', kind: 'comment', target, body, hops: event.hops + 1, key } as const;
  const refused = await performPlan([comment], createStepContext(work, parts));
  return isWait(refused) ? refused : undefined;
}

/** Builds on the reviewed commit; the push succeeds only while the branch still points to it. */
async function pushUpdate(
  changeSet: ChangeSet,
  state: DeveloperState,
  work: AssignedTask,
  parts: PublishParts,
): Promise<string> {
  const { event, assignment, signal } = work;
  const { merge } = state.review ?? {};
  const commit = await buildCommit(changeSet, state, work, parts);
  const body: BranchBody =
    merge === undefined
      ? { expected: changeSet.baseSha, commit }
      : { expected: merge.head, commit: { ...commit, parent: merge.head, merged: merge.tip } };
  const target = { repository: event.repository, branch: state.base };
  const push = { ...assignment, name: 'branch', kind: 'branch', target, body, hops: event.hops + 1 } as const;
  return (await parts.effects.perform(push, signal)).ref.id;
}

/**
 * Records the newly changed files and the current issue text hash; check results are recorded when the checks finish.
 */
async function recordChanges(
  { changes, review, issue }: DeveloperState,
  { assignment }: AssignedTask,
  parts: PublishParts,
): Promise<void> {
  const row = review && getRow(parts.tables, 'code_generations', review.generationId);
  if (review === undefined || row === undefined) return;
  const { conversation_id: conversationId, files_changed, tests_generated, status, created_at: createdAt } = row;
  const updated = {
    generationId: review.generationId,
    conversationId,
    prNumber: review.number,
    status,
    createdAt,
    textHash: issue.textHash,
    filesChanged: [...new Set([...files_changed, ...collectPaths(changes, 'files')])],
    testsGenerated: [...new Set([...tests_generated, ...collectPaths(changes, 'tests')])],
  };
  await recordGeneration(updated, assignment, parts);
}
