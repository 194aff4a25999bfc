import type { FindingProof, SubjectFinding } from '../../../../protocols/api/results.ts';
import type { EventId } from '../../../../protocols/ids.ts';
import type { Proof } from '../../../../protocols/work/proof.ts';
import type { EventHistoryParts } from '../../../replica/queries/event-histories.ts';
import { loadRemarkOutcomes } from '../../../replica/tables/outcomes.ts';
import { isSuggestionTested, selectProof } from '../proofs.ts';
import { loadPullRecords } from '../pull-records.ts';
import { collectRemarks, hasId, isFoundIn, type Remark } from '../remarks.ts';

/** Returns the defects of a pull request with their states, grouped by the event whose review first found them. */
export async function loadRemarkStates(
  subject: string,
  parts: EventHistoryParts,
): Promise<ReadonlyMap<EventId, readonly SubjectFinding[]>> {
  const { reviews, verdicts, proofs } = await loadPullRecords(subject, parts);
  const resolved = (await loadRemarkOutcomes(subject, parts.tables)).filter(({ outcomes }) =>
    outcomes.includes('resolved'),
  );
  const byEvent = new Map<EventId, SubjectFinding[]>();
  for (const remark of collectRemarks(reviews, [], verdicts)) {
    const first = reviews.find((review) => isFoundIn(review, remark));
    if (first === undefined || remark.isWish || remark.isOfChecks) continue;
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
  const { severity, title, detail, path, line, head, by, dismissal, isSettled } = remark;
  const state = dismissal ?? (isSettled ? 'fixed' : isResolved ? 'resolved' : 'open');
  const finding: SubjectFinding = { severity, title, detail, path, line, head, generals: [...by], state };
  return proof === undefined ? finding : { ...finding, proof: toFindingProof(proof, remark) };
}

function toFindingProof(proof: Proof, remark: Remark): FindingProof {
  const { result, head, reason, passedWith } = proof;
  // The remark may have another suggestion by now.
  const isOtherFix = passedWith?.kind === 'suggestion' && !isSuggestionTested(remark, proof);
  return { result, head, reason, passedWith: isOtherFix ? 'fix' : passedWith?.kind };
}
