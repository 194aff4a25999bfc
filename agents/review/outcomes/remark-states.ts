import type { FindingProof, SubjectFinding } from '#protocols/api/results.ts';
import type { EventId } from '#protocols/ids.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import type { Proof } from '#protocols/work/proof.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { loadPullRecords } from '../pull-records.ts';
import { isSuggestionTested, selectProof } from '../remarks/proofs.ts';
import { collectRemarks, hasId, isFoundIn, type Remark } from '../remarks/remarks.ts';
import { loadRemarkOutcomes } from '../tables/outcomes.ts';

/** Returns the defects of a pull request with their states, grouped by the event whose review first found them. */
export async function loadRemarkStates(
  subject: string,
  parts: EventHistoryParts,
): Promise<ReadonlyMap<EventId, readonly SubjectFinding[]>> {
  const { reviews, verdicts, threadChanges, proofs } = await loadPullRecords(subject, parts);
  // compat: 0.2.0 records only that a thread was resolved, not by whom.
  const resolved = (await loadRemarkOutcomes(subject, parts.tables)).filter(
    ({ id, outcomes }) => outcomes.includes('resolved') && threadChanges.every(({ remark }) => remark !== id),
  );
  const byEvent = new Map<EventId, SubjectFinding[]>();
  for (const remark of collectRemarks(reviews, [], verdicts)) {
    // A finding that is worse than a dismissed one may have got an id that no review names.
    const first =
      reviews.find((review) => isFoundIn(review, remark)) ??
      reviews.findLast(({ note, answer }) => note.head === remark.head && answer.findings.length > 0);
    if (first === undefined || remark.isWish) continue;
    const finding = toFinding(
      remark,
      resolved.some(({ id }) => hasId(remark, id)),
      selectProof(remark, proofs),
    );
    byEvent.set(first.eventId, [...(byEvent.get(first.eventId) ?? []), finding]);
  }
  return byEvent;
}

function toFinding(remark: Remark, isResolved: boolean, proof: Proof | undefined): SubjectFinding {
  const { id, severity, title, detail, path, line, head, by, dismissal } = remark;
  const fields = { severity, title, detail, path, line, head, generals: [...by], ...(dismissal && { dismissal }) };
  const finding: SubjectFinding = { id: formatFindingId(id), ...fields, state: deriveState(remark, isResolved) };
  return proof === undefined ? finding : { ...finding, proof: toFindingProof(proof, remark) };
}

function deriveState({ dismissal, isRejected, isSettled }: Remark, isResolved: boolean): SubjectFinding['state'] {
  if (dismissal !== undefined) return dismissal.how === 'withdrawn' ? 'withdrawn' : 'resolved';
  if (isRejected) return 'rejected';
  return isSettled ? 'fixed' : isResolved ? 'resolved' : 'open';
}

function toFindingProof(proof: Proof, remark: Remark): FindingProof {
  const { result, atBase, head, reason, passedWith } = proof;
  // The remark may have another suggestion by now.
  const isOtherFix = passedWith?.kind === 'suggestion' && !isSuggestionTested(remark, proof);
  return { result, atBase, head, reason, passedWith: isOtherFix ? 'fix' : passedWith?.kind };
}
