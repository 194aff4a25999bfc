import { MeshError } from '#protocols/errors.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { isProposalText, parseBrief } from '#protocols/work/proposal.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { StepResult, TaskContext } from '#roles/general/workflow/workflow.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import type { IssueText } from '#roles/replica/queries/proposals.ts';
import { getBrief, getVerdict, isAboutProposal, isWaivedBy } from '#roles/replica/queries/proposals.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { CODE_DIGITS } from '../routing/approval-code.ts';
import { developmentKey } from '../tables/developments.ts';
import { withNumber } from '../tables/issue-plan.ts';
import { recordAction } from '../tables/record-action.ts';
import { loadDevelopmentState } from '../tables/rounds.ts';
import { postReply, RULES_ATTRIBUTION } from './answer.ts';
import { findPriorWork } from './prior-work.ts';
import { endProgress, isAboutIssue } from './progress.ts';
import type { AssignedTask, ReviewParts } from './publish.ts';
import type { DeveloperState } from './state.ts';
import { STOPS } from './texts.ts';

type Stop = StepResult<never>;

export function isProposalWork(
  { issue, ruleFiles }: DeveloperState,
  { event }: TaskContext,
  { tables }: ReviewParts,
): boolean {
  return ruleFiles !== undefined || isProposalText(issue.body) || isAboutProposal(event, tables);
}

/**
 * Requires a person's approval, or a waiver in this node's own configuration (T13). Every step calls this, because a
 * checkpoint may come from another node.
 * @throws MeshError `developer-unequipped` until the brief has been replicated to this node
 */
export async function authoriseProposal(
  state: DeveloperState,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<DeveloperState | Stop> {
  // An approver requested this fix, and `issue` is the pull request.
  if (state.review?.generationId === '') return state;
  const { event } = work;
  const { tables, self } = parts;
  const { number, textHash } = state.issue;
  const subject = withNumber(event.subject, number);
  const verdict = getVerdict({ subject, textHash }, tables);
  if (verdict === 'approved') return { ...state, waivedBy: undefined };
  if (verdict === 'denied') return stopWork(state, `issue ${number} was denied.`, work, parts);
  if (await isWaivedBy(self, { subject, textHash, repository: event.repository }, tables)) {
    const { general, digest } = getBrief(subject, tables) ?? {};
    const payload = { node: self.name, general, digest, textHash };
    if (state.waivedBy !== self.name)
      await recordAction({ type: 'approval-waived', name: `waiver-${self.name}`, payload }, work, parts);
    // The waiver covers the brief alone.
    return { ...state, issue: { ...state.issue, said: [] }, waivedBy: self.name };
  }
  const conversation = getConversation(subject, tables);
  if ((conversation?.updated_at ?? 0) < Number(event.data.facts?.recordedAt))
    throw new MeshError('developer-unequipped', {
      subject,
      missing: 'the record of the brief, which is being replicated',
    });
  const first = getRow(tables, 'developments', developmentKey(subject, textHash));
  // Any other event follows an approval, which may not have been replicated yet.
  if (!isWaiverEvent(isAboutIssue(event) ? event.id : first?.eventId)) return { wait: 'approval' };
  const how = formatHowToApprove({ subject, textHash: conversation?.textHash ?? textHash }, parts);
  return stopWork(
    state,
    `a person must accept this proposal first (\`approvals.waive\` on ${self.name} does not cover it). ${how}`,
    work,
    parts,
  );
}

function formatHowToApprove({ subject, textHash }: IssueText, { tables }: ReviewParts): string {
  const brief = getBrief(subject, tables);
  const code = brief?.textHash === textHash ? brief.code : undefined;
  return `To accept the proposal, comment \`/mindmesh ok ${code ?? textHash.slice(0, CODE_DIGITS)}\` on issue ${parseIssueSubject(subject)?.number}.`;
}

/** A general has one open draft in a repository, even if a person closed the brief of that draft. */
export async function refuseSecondDraft(
  state: DeveloperState,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<Stop | undefined> {
  const { event } = work;
  const general = getBrief(event.subject, parts.tables)?.general;
  if (general === undefined || state.review !== undefined) return undefined;
  const prefix = event.subject.replace(/\d+$/, '');
  for (const [subject, row] of await rangeRows(parts.tables, 'conversations', { prefix })) {
    if (subject === event.subject || parseBrief(row)?.general !== general) continue;
    const { textHash = '' } = getConversation(subject, parts.tables) ?? {};
    const { is } = await loadDevelopmentState({ subject, textHash }, parts);
    const { open } = await findPriorWork({ ...work, event: { ...event, subject } }, parts);
    if (open === undefined && is !== 'building') continue;
    const why = open
      ? `pull request ${open.number} of the same automation is still open. Merge or close it first.`
      : `issue ${row.issue_number} of the same automation is being built. Merge or close its draft first.`;
    const how = formatHowToApprove({ subject: event.subject, textHash: state.issue.textHash }, parts);
    return stopWork(state, `${why} ${how}`, work, parts);
  }
  return undefined;
}

async function stopWork(
  { issue, review }: DeveloperState,
  why: string,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<Stop> {
  const text = `No changes were made: ${why}`;
  const wait = await postReply({ text, number: (review ?? issue).number, by: RULES_ATTRIBUTION }, work, parts);
  await endProgress(STOPS.below, work, parts);
  return wait ?? { end: createNoteAnalysis(text) };
}

/** A waiver names one file, so another file of the applied set must not instruct the developer. */
export function withoutAppliedInstructions(
  { general: { name } }: TaskContext,
  { self, customisations }: ReviewParts,
): ReviewParts['customisations'] {
  if (self.generals.some((each) => each.name === name && each.source === 'local')) return customisations;
  return new Map(customisations).set(name, { ...customisations.get(name), instructions: undefined });
}
