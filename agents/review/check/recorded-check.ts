import type { MeshEvent } from '#protocols/events/event.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Judgement } from '#protocols/work/verdicts.ts';
import type { Model } from '#roles/ports/models/model.ts';
import type { Templates } from '#roles/ports/templates.ts';
import type { RemarkAtForge } from '../publishing/plan.ts';
import type { PullRecords } from '../pull-records.ts';
import { SUMMARY_SLOT } from '../queries/history.ts';
import { collectRemarks, type Decision, hasId, isFact, isOpenRemark, listIds } from '../remarks/remarks.ts';
import { recordJudgement, type VerdictParts } from '../remarks/verdicts.ts';
import {
  type CheckInput,
  type CheckParts,
  checkFindings,
  MIN_CHECK_TIMEOUT_MS,
  needsCheck,
  resolveCheckTimeout,
} from './check-findings.ts';
import { type CheckCandidates, isWorthChecking } from './need.ts';

export type RecordedCheckParts = Omit<CheckParts, 'model' | 'templates'> &
  VerdictParts & {
    /** Absent: findings are published unchecked. */
    readonly model?: Model;
    readonly templates?: Templates;
  };

interface NewFindingsInput
  extends Pick<CheckInput, 'repository' | 'number' | 'commits' | 'paths' | 'branch' | 'share'>,
    Pick<CheckCandidates, 'failOn'> {
  readonly subject: string;
  /** The account without write access whose allowance pays for the check. */
  readonly outsider?: string;
  /** Called before a model is asked. */
  readonly onCheck?: () => void;
}

type PullRemarks = Pick<PullRecords, 'reviews' | 'judgements' | 'verdicts'> & {
  readonly all: readonly RemarkAtForge[];
};

/**
 * Verifies findings that are neither published nor verified yet, if that is worth a call, and always records the
 * outcome. Otherwise another node could later reject what this one publishes.
 * @returns whether it recorded anything
 */
export async function checkNewFindings(
  { failOn, onCheck, outsider, ...input }: NewFindingsInput,
  recorded: PullRemarks & { readonly event: MeshEvent },
  parts: RecordedCheckParts,
  signal: AbortSignal,
): Promise<boolean> {
  const { model, templates } = parts;
  const { reviews, judgements, event } = recorded;
  const checked = judgements.flatMap(({ remarks }) => remarks);
  const all = separateMatches(recorded, checked, input.commits.head);
  const isNew = (remark: RemarkAtForge) =>
    isOpenRemark(remark) && !isFact(remark) && remark.posted === undefined && !checked.some((id) => hasId(remark, id));
  const remarks = all.filter(isNew);
  if (!needsCheck(remarks)) return false;
  const task = { eventId: event.id, slot: SUMMARY_SLOT, general: generalOfSlot(SUMMARY_SLOT) };
  const ids = remarks.map(({ id }) => id).sort();
  const record = (name: string, judgement: Judgement) =>
    recordJudgement({ ...task, subject: input.subject, actor: event.actor }, `${name} ${ids.join()}`, judgement, parts);
  const others = all.filter((each) => !isNew(each));
  if (!isWorthChecking({ remarks, others, reviews, failOn })) {
    await record('checked', { remarks: ids, verdicts: [], isSkipped: true });
    return true;
  }
  if (model === undefined || templates === undefined) {
    const unchecked = { count: ids.length, problem: 'the publishing node has no model' };
    await record('checked', { remarks: ids, verdicts: [], unchecked });
    return true;
  }
  onCheck?.();
  await record('begun', { remarks: [], verdicts: [], timeoutMs: resolveCheckTimeout(model) });
  const earlier = others.filter((each) => !each.isSettled && !each.isRejected);
  const spender = { ...task, repository: input.repository, outsider };
  const judgement = await checkFindings(
    { ...input, remarks, earlier, reviews, spender },
    { ...parts, model, templates },
    signal,
  );
  await record('checked', judgement);
  return true;
}

/**
 * Splits findings about this commit that were merged only because their wording is similar and that have not been
 * checked yet. The check then decides whether they describe the same problem.
 */
function separateMatches({ all, reviews, verdicts }: PullRemarks, checked: readonly string[], head: string) {
  const listUnchecked = (remark: RemarkAtForge) => listIds(remark).filter((id) => !checked.includes(id));
  const merged = all.filter((remark) => {
    const [ids, unchecked] = [listIds(remark), listUnchecked(remark)];
    const isOpen = isOpenRemark(remark) && !remark.isRestored && remark.head === head;
    // compat: 0.2.0 posted findings without a check.
    const isPostedUnchecked = remark.posted !== undefined && unchecked.length === ids.length;
    return ids.length > 1 && unchecked.length > 0 && isOpen && !isFact(remark) && !isPostedUnchecked;
  });
  // A finding that leaves one remark must not join another that it also reads like, nor one that rules found.
  const others = all.flatMap(listIds);
  const comparisons = merged
    .flatMap(listUnchecked)
    .map((id): Decision => ({ remark: id, outcome: 'compared', others }));
  const byModels = reviews.filter((each) => getAnswerer(each).judges);
  const parts = collectRemarks(byModels, [], [...verdicts, ...comparisons]);
  return all.flatMap((remark): readonly RemarkAtForge[] => {
    if (!merged.includes(remark)) return [remark];
    return parts.filter(({ id }) => hasId(remark, id)).map((part) => ({ ...part, isInChange: remark.isInChange }));
  });
}

/**
 * Returns the wall-clock time until which another node may be checking findings, or publishing what it has checked; 0
 * if none has started. A check may take longer than a turn.
 */
export function computeCheckDeadline({ judgements }: Pick<PullRecords, 'judgements'>, turnMs: number): number {
  const last = judgements.findLast(({ verdicts }) => verdicts.every(({ outcome }) => outcome !== 'withdrawn'));
  if (last === undefined) return 0;
  const hasEnded = judgements.some(({ at, remarks }) => at >= last.at && remarks.length > 0);
  // compat: 0.2.0 records no timeout, and always uses the minimum.
  if (!hasEnded) return last.at + (last.timeoutMs ?? MIN_CHECK_TIMEOUT_MS) + turnMs;
  return judgements.some(({ remarks, verdicts }) => remarks.length + verdicts.length === 0) ? last.at + turnMs : 0;
}
