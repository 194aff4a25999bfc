import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { generalOfSlot } from '../../../../protocols/ids.ts';
import type { Judgement } from '../../../../protocols/work/verdicts.ts';
import type { Model } from '../../../ports/models/model.ts';
import type { Templates } from '../../../ports/templates.ts';
import { SUMMARY_SLOT } from '../history.ts';
import type { RemarkAtForge } from '../plan.ts';
import type { PullRecords } from '../pull-records.ts';
import { hasId, isFact, isOpenRemark } from '../remarks.ts';
import { recordJudgement, type VerdictParts } from '../verdicts.ts';
import { CHECK_TIMEOUT_MS, type CheckInput, type CheckParts, checkFindings, needsCheck } from './check-findings.ts';

export type RecordedCheckParts = Omit<CheckParts, 'model' | 'templates'> &
  VerdictParts & {
    /** Absent: findings are published unchecked. */
    readonly model?: Model;
    readonly templates?: Templates;
  };

/**
 * Verifies findings that are neither published nor verified yet, and always records the outcome.
 * @returns whether it recorded anything
 */
export async function checkNewFindings(
  input: Pick<CheckInput, 'repository' | 'number' | 'commits' | 'paths'> & { readonly subject: string },
  { all, judgements, event }: Pick<PullRecords, 'judgements'> & { all: readonly RemarkAtForge[]; event: MeshEvent },
  parts: RecordedCheckParts,
  signal: AbortSignal,
): Promise<boolean> {
  const { model, templates } = parts;
  const checked = judgements.flatMap(({ remarks }) => remarks);
  const isNew = (remark: RemarkAtForge) =>
    isOpenRemark(remark) && !isFact(remark) && remark.posted === undefined && !checked.some((id) => hasId(remark, id));
  const remarks = all.filter(isNew);
  if (!needsCheck(remarks)) return false;
  const task = { eventId: event.id, slot: SUMMARY_SLOT, general: generalOfSlot(SUMMARY_SLOT) };
  const ids = remarks.map(({ id }) => id).sort();
  const record = (name: string, judgement: Judgement) =>
    recordJudgement({ ...task, subject: input.subject, actor: event.actor }, `${name} ${ids.join()}`, judgement, parts);
  if (model === undefined || templates === undefined) {
    // Otherwise a node with a model could later reject what this one publishes.
    const unchecked = { count: ids.length, problem: 'the publishing node has no model' };
    await record('checked', { remarks: ids, verdicts: [], unchecked });
    return true;
  }
  await record('begun', { remarks: [], verdicts: [] });
  const earlier = all.filter((each) => !isNew(each) && !each.isSettled && each.dismissal !== 'rejected');
  const spender = { ...task, repository: input.repository };
  const judgement = await checkFindings(
    { ...input, remarks, earlier, spender },
    { ...parts, model, templates },
    signal,
  );
  await record('checked', judgement);
  return true;
}

/**
 * Returns the wall-clock time until which another node may be checking findings, or publishing what it has checked; 0
 * if none has started. A check may take longer than a turn.
 */
export function computeCheckDeadline({ judgements }: Pick<PullRecords, 'judgements'>, turnMs: number): number {
  const last = judgements.findLast(({ verdicts }) => verdicts.every(({ outcome }) => outcome !== 'withdrawn'));
  if (last === undefined) return 0;
  const hasEnded = judgements.some(({ at, remarks }) => at >= last.at && remarks.length > 0);
  if (!hasEnded) return last.at + CHECK_TIMEOUT_MS + turnMs;
  return judgements.some(({ remarks, verdicts }) => remarks.length + verdicts.length === 0) ? last.at + turnMs : 0;
}
