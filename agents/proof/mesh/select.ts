import { labelProof } from '#protocols/display/proof-text.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { parseProofEvent } from '#roles/policy/proof.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { loadOpenRemarks, loadThreadRemarkId } from '../../develop/developer/fix/remarks.ts';
import type { AssignedTask, ReviewParts } from '../../develop/developer/publish.ts';
import { loadPullRecords } from '../../review/pull-records.ts';
import { selectProvable } from '../../review/remarks/proof-requests.ts';
import { selectProof } from '../../review/remarks/proofs.ts';
import { hasId, type Remark } from '../../review/remarks/remarks.ts';

/** Returns the remarks that an event asks to prove, or why there are none, as a clause that follows "because". */
export async function selectRemarks(
  pull: ForgePullRequest,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<readonly Remark[] | string> {
  const { event } = work;
  const head = pull.head.sha;
  const requested = parseProofEvent(event);
  if (requested !== undefined && requested.head !== head) return 'the pull request has a newer commit';
  const recorded = await loadPullRecords(event.subject, parts);
  // The publisher could not show the proof.
  if (!recorded.reviews.some(({ note }) => note.head === head))
    return 'no review of the newest commit is recorded. Wait for it or comment `/mindmesh review full`, then ask again';
  const open = await loadOpenRemarks(pull, recorded, work, parts);
  const findProof = (remark: Remark) =>
    selectProof(
      remark,
      recorded.proofs.filter((each) => each.head === head),
    );
  // People may repeat a proof that could not be run, for example after they have set `tests`, or not at the base.
  const findResult = (remark: Remark) => {
    const proof = findProof(remark);
    const isIncomplete = proof?.result === 'not-run' || proof?.atBase === 'unknown';
    return isIncomplete && requested === undefined ? undefined : proof;
  };
  if (event.kind === 'review_commented') {
    const id = await loadThreadRemarkId(pull, work, parts);
    if (id === undefined) return 'this thread does not start with a finding of mindmesh';
    const remark = open.find((each) => hasId(each, id));
    if (remark === undefined) return 'this finding is no longer open';
    if (selectProvable([remark]).length === 0) return 'only defects that a model found in a file can be proved';
    const result = findResult(remark);
    return result === undefined ? [remark] : `this finding already has a result at this commit: ${labelProof(result)}`;
  }
  const { severity } = (await loadSettingsWithProblems(createStepContext(work, parts).toolContext)).settings.reviews;
  const wanted = selectProvable(open).filter((remark) =>
    requested === undefined
      ? severity === 'low' || isAtLeast(remark.severity, severity)
      : requested.remarks.some((id) => hasId(remark, id)),
  );
  if (wanted.length === 0) return 'there is no open defect that a model found';
  const unproved = wanted.filter((remark) => findResult(remark) === undefined);
  return unproved.length > 0 ? unproved : 'every open finding already has a result at this commit';
}
