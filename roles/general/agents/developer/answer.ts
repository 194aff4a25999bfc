import type { BranchBody } from '../../../../protocols/effect-bodies.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { AgentOptions } from '../../context/agent-parts.ts';
import { stepContext } from '../../context/step-context.ts';
import { placeOf } from '../../context/tool-context.ts';
import { keepGeneration } from '../../development/generations.ts';
import { perform } from '../../loop/publish.ts';
import { code, plain } from '../../markdown/outgoing.ts';
import { footerOf, headOf, joined, type Signature } from '../../markdown/result-comment.ts';
import { manifestOf } from '../../prompts/manifests.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import { isWait, type Wait } from '../../workflow/waits.ts';
import { commitOf, type Made, type PublishParts, pathsIn, type Work } from './publish.ts';
import { type DeveloperState, isOfNewText, type Review } from './state.ts';
import { toldTests } from './testing/summary.ts';

type By = Omit<Analysis, 'answer' | 'usage'>;

export const RULES: By = { engine: 'offline-rules' };

/**
 * Publishes the outcome of a review, or of a newly approved issue text: another commit on the branch if anything
 * changed, and one comment about it.
 * @returns a summary of the outcome
 */
export async function publishAnswer(
  made: Made,
  state: DeveloperState & { readonly review: Review },
  work: Work,
  options: AgentOptions,
  parts: PublishParts,
): Promise<string | Wait> {
  const { number } = state.review;
  const by: By = { engine: 'model', model: state.model };
  const notes = state.changes.at(-1)?.notes ?? '';
  const say = (...texts: readonly string[]) =>
    answer({ text: joined([...aboutOf(state), ...texts]), number, by }, work, options, parts);
  if (state.changes.length === 0) {
    const wait = await say(`No changes were made:  ${state.feedback}`);
    return wait ?? `Nothing is changed in #${number}: ${state.gaveUp ?? state.feedback}`;
  }
  const sha = made.files.size === 0 ? undefined : await pushUpdate(made, state, work, options, parts);
  await keepChanges(state, work, parts);
  if (sha === undefined) {
    const wait = await say(notes || 'No changes are needed.');
    return wait ?? `#${number} is answered, and nothing changed.`;
  }
  const wait = await say(
    `In ${code(sha.slice(0, 7))}:`,
    notes,
    toldTests(state.tests ?? [], state.lacking, parts.redact),
  );
  return wait ?? `#${number} is answered by ${sha.slice(0, 7)}.`;
}

/** A reviewer knows what is being answered; a person who approved another issue text sees here which text it was. */
function aboutOf({ review, issue }: DeveloperState & { readonly review: Review }): readonly string[] {
  if (!isOfNewText(review)) return [];
  return [`For the approved text \`${issue.textHash.slice(0, 12)}\` of issue ${issue.number}:`];
}

export interface Answer {
  readonly text: string;
  /** The pull request, or the issue if there is none. */
  readonly number: number;
  readonly by: By;
}

/** Posts one comment per task. Returns a wait while it lacks an approval that the manifest requires. */
export async function answer(
  { text, number, by }: Answer,
  work: Work,
  options: AgentOptions,
  parts: PublishParts,
): Promise<Wait | undefined> {
  const { event, general } = work;
  const { effects, manifests, redact } = parts;
  if (!effects.serves('comment')) return undefined;
  const { title } = manifestOf(general, manifests);
  const signature: Signature = { general: general.name, cluster: options.self.cluster, title, redact };
  const body = joined([headOf(signature), plain(text, redact), footerOf(by, signature)]);
  const target = { repository: event.repository, number, since: placeOf(event).since };
  const said = { name: 'answer', kind: 'comment', target, body, hops: event.hops + 1 } as const;
  const refused = await perform([said], stepContext(work, options, parts));
  return isWait(refused) ? refused : undefined;
}

/** Builds on the reviewed commit; the push succeeds only while the branch still points to it. */
async function pushUpdate(
  made: Made,
  state: DeveloperState,
  work: Work,
  options: AgentOptions,
  parts: PublishParts,
): Promise<string> {
  const { event, assignment, signal } = work;
  const body: BranchBody = { expected: made.baseSha, commit: commitOf(made, state, work, options, parts) };
  const target = { repository: event.repository, branch: state.base };
  const push = { ...assignment, name: 'branch', kind: 'branch', target, body, hops: event.hops + 1 } as const;
  return (await parts.effects.perform(push, signal)).ref.id;
}

/** Records the files added since and the current issue text; the outcome of the checks is recorded when they end. */
async function keepChanges(
  { changes, review, issue }: DeveloperState,
  { assignment }: Work,
  parts: PublishParts,
): Promise<void> {
  const known = review && getRow(parts.tables, 'code_generations', review.generationId);
  if (review === undefined || known === undefined) return;
  const { conversation_id: conversationId, files_changed, tests_generated, status, created_at: createdAt } = known;
  const now = {
    generationId: review.generationId,
    conversationId,
    prNumber: review.number,
    status,
    createdAt,
    textHash: issue.textHash,
    filesChanged: [...new Set([...files_changed, ...pathsIn(changes, 'files')])],
    testsGenerated: [...new Set([...tests_generated, ...pathsIn(changes, 'tests')])],
  };
  await keepGeneration(now, assignment, parts);
}
