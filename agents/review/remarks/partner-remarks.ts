import { getAnswerer } from '#protocols/work/answerer.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import type { PartnerReview, RemarkLinks } from '#roles/ports/orgs/partner-review.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { ReviewSettingsSource } from '../../context/settings/repository-settings.ts';
import { openGate } from '../../context/task/open-gate.ts';
import { createFileReader } from '../../repository/file-reader.ts';
import { readPublished } from '../publishing/published.ts';
import { loadPullRecords } from '../pull-records.ts';
import { getSubjectNumber } from '../tables/pulls.ts';
import { toEarlierRemarks } from './earlier-remarks.ts';
import { assignRemarkIds, findRepeats, listFixed } from './repeats.ts';
import { collectAllRemarks } from './restore-remarks.ts';

export interface PartnerRemarkParts extends EventHistoryParts, Pick<ReviewSettingsSource, 'forge' | 'reviewDefaults'> {
  readonly threads?: ReviewThreads;
  readonly redact: Redact;
}

/**
 * Compares a partner's answer with the earlier remarks of the pull request, none of which the partner has seen.
 * @throws MeshError while the forge is unavailable
 */
export async function linkPartnerRemarks(
  { event, general, note, result, signal }: PartnerReview,
  parts: PartnerRemarkParts,
): Promise<RemarkLinks> {
  const { subject, repository } = event;
  const { head } = note;
  const { reviews, verdicts } = await loadPullRecords(subject, parts, event.id);
  const published = await readPublished(
    { repository, number: getSubjectNumber(subject) },
    event,
    parts.threads,
    signal,
  );
  const titles = new Map([[general, note.title]]);
  const remarks = collectAllRemarks(reviews, published, { head, titles, verdicts, redact: parts.redact });
  // A partner may not settle a remark whose author is no longer known.
  const known = toEarlierRemarks(
    remarks.filter(({ by }) => by.length > 0),
    published.threads,
    general,
  );
  const position = { head, earlier: known };
  const { forge } = openGate({ ...parts, repository, branch: event.data.defaultBranch, signal });
  const read = createFileReader({ forge, repository, signal });
  const { answer } = result;
  const repeats = { ...assignRemarkIds(answer, position), ...(await findRepeats(answer, position, read)) };
  const hasReadDiff = reviews.some((each) => each.general === general && each.read === 'model');
  const isComplete =
    result.incomplete === undefined && getAnswerer(result).judges && (result.read === 'model' || !hasReadDiff);
  // A late answer about an older commit says nothing about the findings of a newer one.
  const isNewest = getRow(parts.tables, 'pulls', subject)?.head === head;
  const older = { head, earlier: known.filter((each) => each.head !== head) };
  const settled = isComplete && isNewest ? await listFixed(answer, older, read) : [];
  return { ...(Object.keys(repeats).length > 0 && { repeats }), ...(settled.length > 0 && { settled }) };
}
