import { timestamp } from '#protocols/time.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import type { ProposalNote, ProposalText } from '#protocols/work/proposal.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { formatTruncationCaveat } from '../../repository/briefing/document.ts';
import { performPlan } from '../../review/default-workflow/publish.ts';
import { announceBrief, commentOnce, recoverBrief } from './brief.ts';
import { OPEN_LABEL } from './inputs.ts';
import { planIssue, type WrittenIssue, writeIssue } from './issue.ts';
import { markObsolete } from './obsolete.ts';
import { type EarlierProposal, listDeclined, type Survey, surveyRepository, toIssueSubject } from './survey.ts';
import { digestContent, getManualShare } from './text.ts';

interface Unchanged {
  readonly outcome: 'kept' | 'declined';
  readonly issue: EarlierProposal;
}

const OUTCOMES: Readonly<Record<ProposalNote['outcome'], string>> = {
  opened: 'Opened',
  updated: 'Updated',
  kept: 'The open proposal is unchanged:',
  declined: 'Not proposed again, because a person declined it. See',
};

export function formatOutcome({
  outcome,
  url,
  isObsolete,
}: Pick<ProposalNote, 'outcome' | 'url' | 'isObsolete'>): string {
  return `${isObsolete ? 'The open proposal no longer applies:' : OUTCOMES[outcome]} ${url}`;
}

export function markUnpublished(analysis: Analysis, problem: string): Analysis {
  return { ...analysis, incomplete: { state: 'not-done', cause: 'proposal', problem } };
}

/** Returns the brief that already answers a campaign. A model would only reword it, which voids its approval. */
export function findSettled(survey: Survey, { task, manifest }: StepContext): Unchanged | undefined {
  if (task.event.type !== REPOSITORY_TASK_TYPE || manifest.output !== 'pull-request') return undefined;
  const { open, frozen, wasObsolete, digest, basis } = survey;
  if (frozen[0] !== undefined) return { outcome: 'kept', issue: frozen[0] };
  if (wasObsolete) return undefined;
  // Work for a person has no approval to lose, and any new commit may have done it.
  const mayBeDone = open?.stamp.manual === 'all' && open.stamp.basis !== basis;
  if (open?.fate === 'active' && digest.startsWith(open.stamp.file) && !open.stamp.partial && !mayBeDone)
    return { outcome: 'kept', issue: open };
  return findDeclined(basis, survey);
}

function findDeclined(digest: string, { open, frozen, closed }: Survey): Unchanged | undefined {
  const issue = [closed, open, ...frozen].find((each) => listDeclined(each).includes(digest));
  return issue && { outcome: 'declined', issue };
}

function findUnchanged(
  proposed: ProposalText | undefined,
  isPartial: boolean,
  survey: Survey,
  step: StepContext,
): Unchanged | undefined {
  const { open, frozen } = survey;
  const issue = open ?? frozen[0];
  if (proposed === undefined) return issue && { outcome: issue.fate === 'declined' ? 'declined' : 'kept', issue };
  const content = digestContent(proposed, step.manifest);
  // A complete task writes the same text again to remove its warning.
  const isCurrent = open?.fate === 'active' && !survey.wasObsolete && (isPartial || !open.stamp.partial);
  const same = [...frozen, ...(isCurrent ? [open] : [])].find(({ stamp }) => stamp.content === content);
  return same ? { outcome: 'kept', issue: same } : findDeclined(content, survey);
}

/** Whether the open brief was approved while the model worked. A resumed task may find its own text there. */
async function hasFrozen({ open }: Survey, proposed: ProposalText, step: StepContext): Promise<boolean> {
  if (open === undefined || step.manifest.output !== 'pull-request') return false;
  const { frozen } = await surveyRepository(step);
  return frozen.some(
    ({ number, stamp }) => number === open.number && stamp.content !== digestContent(proposed, step.manifest),
  );
}

/** Publishes an answer. Returns undefined if the issue has changed since the survey. */
export async function publishProposal(
  { proposed, withdraws, ...analysis }: Analysis,
  { survey, untrusted }: { readonly survey: Survey; readonly untrusted?: string },
  step: StepContext,
): Promise<Analysis | undefined> {
  const { task, manifest, parts } = step;
  const output = manifest.output === 'pull-request' ? manifest.output : 'issue';
  const withNote = (
    outcome: ProposalNote['outcome'],
    { number, url, textHash }: WrittenIssue,
    more?: Pick<ProposalNote, 'isObsolete' | 'isPartial' | 'manual'>,
  ): Analysis => ({
    ...analysis,
    proposal: {
      output: more?.manual === 'all' ? 'issue' : output,
      outcome,
      subject: toIssueSubject(number, step),
      url,
      textHash,
      ...more,
    },
  });
  const { open } = survey;
  // Only a text makes an obsolete proposal current again.
  const staysObsolete = survey.wasObsolete && proposed === undefined && getAnswerer(analysis).judges;
  if (open?.fate === 'active' && (staysObsolete || (withdraws && analysis.incomplete === undefined))) {
    if (!task.isTrial) await markObsolete(open, analysis.answer.summary, step);
    return withNote('kept', open, { isObsolete: true, manual: open.stamp.manual });
  }
  const isPartial = analysis.incomplete !== undefined;
  const unchanged = findSettled(survey, step) ?? findUnchanged(proposed, isPartial, survey, step);
  if (unchanged !== undefined) {
    if (output === 'pull-request' && !survey.wasObsolete) await recoverBrief(survey, step);
    const { outcome, issue } = unchanged;
    const { partial, manual } = issue.stamp;
    return withNote(outcome, issue, { manual, ...(outcome === 'kept' && partial && { isPartial: true }) });
  }
  if (proposed === undefined) return analysis;
  if (open?.isEdited) {
    const incomplete = {
      state: 'not-done',
      cause: 'edited',
      problem: `Close ${open.url} to get a new issue.`,
    } as const;
    return { ...withNote('kept', open), incomplete };
  }
  // A campaign derives its whole text again, but earlier events are known only from the issue.
  if (task.event.type !== REPOSITORY_TASK_TYPE && analysis.caveats?.includes(formatTruncationCaveat(OPEN_LABEL)))
    return markUnpublished(
      analysis,
      `The open proposal does not fit into the prompt. Close ${open?.url}, or use a model with a larger context window.`,
    );
  const effect = planIssue({ ...proposed, isPartial }, survey, step);
  if (task.isTrial) {
    await performPlan([effect], step);
    return analysis;
  }
  if (await hasFrozen(survey, proposed, step)) return undefined;
  const issue = await writeIssue(effect, step);
  if (issue === undefined) return undefined;
  const manual = getManualShare(proposed);
  const result = withNote(open === undefined ? 'opened' : 'updated', issue, {
    manual,
    ...(isPartial && { isPartial }),
  });
  if (survey.wasObsolete) {
    const body = 'This proposal was updated, and applies again.';
    await commentOnce({ name: `current ${issue.textHash}`, number: issue.number, body }, step);
  }
  if (output === 'issue') return result;
  const [text, at] = [`${effect.body.title}\n\n${effect.body.text}`, Math.max(timestamp(parts.runtime), survey.at + 1)];
  await announceBrief({ ...issue, text, at, untrusted, isPartial, manual }, survey, step);
  return result;
}
