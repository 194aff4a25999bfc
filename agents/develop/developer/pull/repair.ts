import * as z from 'zod';
import { sharedKey } from '#protocols/effects/effects.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Wait } from '#roles/general/workflow/waits.ts';
import type { ForgeCheck, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { getBrief, getVerdict } from '#roles/replica/queries/proposals.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import type { DevelopedPull } from '#roles/replica/tables/developed-pulls.ts';
import { renderCode, renderInline } from '../../../context/markdown/outgoing.ts';
import { describeRequests } from '../../../repository/briefing/requests/text.ts';
import type { Remark as ReviewerRemark } from '../../../review/remarks/remarks.ts';
import { loadBlockingRemarks } from '../../checks/blocking-remarks.ts';
import { describeFailedChecks, FIX_CHECKS_PROMPT, listFailedChecks } from '../../checks/failed-checks.ts';
import { MAX_REPAIRS } from '../../routing/repair.ts';
import { recordAction } from '../../tables/record-action.ts';
import { postReply, RULES_ATTRIBUTION } from '../answer.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';
import { STOPS } from '../texts.ts';
import { findNeededMerge } from './base-lag.ts';
import type { Remark, ReviewFeedback } from './feedback.ts';
import { loadEarlierRequests } from './requests.ts';
import { countRounds } from './rounds.ts';

/** A round of work that the developer starts without a request. */
const REPAIR = {
  type: 'repair-taken',
  schema: z.object({
    eventId: z.string(),
    /** Changes whenever a person comments, reviews or approves. */
    act: z.string(),
    head: z.string(),
    causes: z.array(z.string()),
    /** Explains the commit to reviewers. */
    reason: z.string(),
  }),
};

const MAX_FINDINGS = 20;
const MAX_FINDING_CHARS = 2_000;
const MAX_NAMED = 5;
const MAX_NAME_CHARS = 100;
const BY = 'mindmesh';
const MERGE_BASE =
  'The base branch has new commits. Preserve the intent of both the base branch and this pull request.';

/** What keeps a pull request from being merged. */
interface Faults {
  readonly failed: readonly ForgeCheck[];
  readonly findings: readonly ReviewerRemark[];
  readonly merge: ReviewFeedback['merge'];
}

export type RepairFeedback = Pick<ReviewFeedback, 'remarks' | 'requests' | 'checks' | 'merge' | 'reason'>;

/**
 * Decides whether the developer repairs its pull request without a request, and records that. Tries each fault once per
 * commit, and posts a comment when it reaches the limit of repairs since the last human action (T6).
 * @returns what to fix, or why the repair is skipped
 */
export async function planRepair(
  { pull, developed }: { readonly pull: ForgePullRequest; readonly developed: DevelopedPull },
  work: AssignedTask,
  parts: ReviewParts,
): Promise<RepairFeedback | string | Wait> {
  const { event, signal } = work;
  const { remarks: findings, awaits } = await loadBlockingRemarks(pull, work, parts);
  if (awaits !== undefined) return 'the review is still in progress';
  const failed = await listFailedChecks(pull, parts.forge, signal);
  const faults = { failed, findings, merge: await findNeededMerge(pull, parts, signal) };
  const [head, causes] = [pull.head.sha, listCauses(faults)];
  if (causes.length === 0) return 'the pull request needs no repair';
  const earlier = (await loadSubjectActions(event.subject, REPAIR, parts.tables)).filter(
    ({ eventId }) => eventId !== event.id,
  );
  const tried = earlier.flatMap((each) => (each.head === head ? each.causes : []));
  if (causes.every((cause) => tried.includes(cause))) return 'a repair of this commit was already attempted';
  const act = `${developed.textHash.slice(0, 12)} ${await countRounds(event, parts.tables)}`;
  const used = earlier.filter((each) => each.act === act).length;
  const named = formatFaults(faults, parts);
  // Reviewers read anybody's comments, and a waiver covers no CI log (T13).
  const isWaived =
    getBrief(developed.subject, parts.tables) !== undefined && getVerdict(developed, parts.tables) === undefined;
  if (isWaived && failed.length + findings.length > 0) {
    const text = STOPS.unapprovedRepair(named);
    const key = sharedKey(event.subject, `repair-waived ${head}`);
    const wait = await postReply({ text, number: pull.number, by: RULES_ATTRIBUTION, key }, work, parts);
    return wait ?? 'a waiver does not cover repairs of findings and failed checks';
  }
  if (used >= MAX_REPAIRS) {
    const text = STOPS.repairs(named);
    const key = sharedKey(event.subject, `repair-limit ${act}`);
    const wait = await postReply({ text, number: pull.number, by: RULES_ATTRIBUTION, key }, work, parts);
    return wait ?? `the limit of ${MAX_REPAIRS} repairs without human input is reached`;
  }
  const requests = await loadEarlierRequests(pull, work, parts);
  // A merge without conflicts usually needs no model.
  const needsModel = failed.length + findings.length > 0 || faults.merge?.isConflict === true;
  const heard = needsModel ? describeRequests(requests) : [];
  const reason = [`Automatic repair ${used + 1} of at most ${MAX_REPAIRS}, for ${named}.`, ...heard].join(' ');
  const payload = { eventId: event.id, act, head, causes, reason };
  await recordAction({ type: REPAIR.type, name: 'repair', payload }, work, parts);
  const checks = await describeFailedChecks(failed, pull, work, parts);
  const merge = faults.merge && { ...faults.merge, isAlone: causes.length === 1 };
  return { remarks: toRemarks(faults), requests: requests.text, checks, merge, reason };
}

/** Returns why the event started a repair, for stateless workflows. */
export async function loadRepairReason(
  { event }: AssignedTask,
  { tables }: Pick<ReviewParts, 'tables'>,
): Promise<string | undefined> {
  return (await loadSubjectActions(event.subject, REPAIR, tables)).find(({ eventId }) => eventId === event.id)?.reason;
}

function listCauses({ failed, findings, merge }: Faults): string[] {
  return [
    ...failed.slice(0, MAX_FINDINGS).map(({ name }) => `check ${computeDigest([name], 8)}`),
    ...findings.slice(0, MAX_FINDINGS).map(({ id }) => `remark ${id}`),
    ...(merge === undefined ? [] : ['base']),
  ];
}

function formatFaults({ failed, findings, merge }: Faults, { redact }: ReviewParts): string {
  const shorten = (text: string) => redact(text).slice(0, MAX_NAME_CHARS).toWellFormed();
  const lag = merge?.isConflict === true ? 'the conflict with' : 'the new commits of';
  const all = [
    ...(merge === undefined ? [] : [`${lag} ${renderCode(merge.branch, redact)}`]),
    ...failed.map(({ name }) => `the failed check ${renderCode(shorten(name), redact)}`),
    ...findings.map(({ title }) => `the finding “${renderInline(shorten(title), redact)}”`),
  ];
  const more = all.length > MAX_NAMED ? [`${all.length - MAX_NAMED} more`] : [];
  return new Intl.ListFormat('en').format([...all.slice(0, MAX_NAMED), ...more]);
}

function toRemarks({ failed, findings, merge }: Faults): Remark[] {
  const fromFinding = ({ by, title, detail, path, line }: ReviewerRemark): Remark => ({
    by: by.join(', '),
    text: `${title}\n\n${detail}`.slice(0, MAX_FINDING_CHARS).toWellFormed(),
    ...(path !== undefined && { place: line === undefined ? path : `${path}:${line}` }),
  });
  return [
    ...(merge === undefined ? [] : [{ by: BY, text: MERGE_BASE }]),
    ...(failed.length === 0 ? [] : [{ by: BY, text: FIX_CHECKS_PROMPT }]),
    ...findings.slice(0, MAX_FINDINGS).map(fromFinding),
  ];
}
