import { parseFindingId } from '#protocols/work/finding-id.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { bySeverityDesc } from '../../publishing/plan.ts';
import { readPublished } from '../../publishing/published.ts';
import { loadPullRecords } from '../../pull-records.ts';
import { hasId, isOpenRemark, type Remark } from '../../remarks/remarks.ts';
import { collectAllRemarks } from '../../remarks/restore-remarks.ts';

/** The open findings that a comment outside their threads may be about. */
export interface DisputableFindings {
  /** Most severe first. */
  readonly shown: readonly Remark[];
  /** The one that can be withdrawn. Code chooses it, because a model reads text that the author controls. */
  readonly target?: { readonly id: string; readonly isNamed: boolean };
}

const MAX_SHOWN_FINDINGS = 10;

/** A comment is about the one finding whose id it contains or, if it contains no id, about the only open one. */
function selectDisputable(remarks: readonly Remark[], comment: string): DisputableFindings {
  const open = remarks.filter(isOpenRemark).sort(bySeverityDesc);
  const ids = new Set(comment.split(/[^\w-]+/).flatMap((word) => parseFindingId(word) ?? []));
  const isNamed = ids.size > 0;
  const meant = isNamed ? open.filter((each) => ids.values().some((id) => hasId(each, id))) : open;
  const [first] = meant;
  const shown = meant.slice(0, MAX_SHOWN_FINDINGS);
  return first && meant.length === 1 && ids.size <= 1 ? { shown, target: { id: first.id, isNamed } } : { shown };
}

export async function loadDisputable(
  comment: string,
  { ref, head }: { readonly ref: IssueRef; readonly head: string },
  { task: { event, signal }, toolContext: { redact }, parts }: StepContext,
): Promise<DisputableFindings> {
  const { reviews, verdicts } = await loadPullRecords(event.subject, parts);
  const published = await readPublished(ref, event, parts.threads, signal);
  return selectDisputable(collectAllRemarks(reviews, published, { head, verdicts, redact }), comment);
}
