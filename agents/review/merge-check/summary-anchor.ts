import type { EffectRecord, MeshRecord } from '#protocols/records/record.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { summaryKey } from '../publishing/summary-coverage.ts';
import { loadPullRecords } from '../pull-records.ts';
import { SUMMARY_SLOT } from '../queries/history.ts';

/** Whether a record may change the result of `loadSummaryAnchor`. */
export function isSummaryRecord(record: MeshRecord): record is EffectRecord {
  return record.type === 'effect' && record.slot === SUMMARY_SLOT && ['comment', 'review'].includes(record.kind);
}

/**
 * Returns the URL fragment of the summary on the page of its pull request; undefined if no summary is recorded. Sends
 * no request to the forge.
 */
export async function loadSummaryAnchor(
  subject: string,
  parts: EventHistoryParts & { readonly service: Pick<EffectService, 'serves'> },
): Promise<string | undefined> {
  const { written } = await loadPullRecords(subject, parts);
  const key = summaryKey(subject);
  // Where comments are disabled, the newest review holds the summary.
  const isReview = !parts.service.serves('comment');
  const summary = written
    .toSorted((a, b) => a.at - b.at)
    .findLast((each) => each.key === key || (isReview && each.kind === 'review'));
  return /#([\w-]{1,100})$/.exec(summary?.ref.url ?? '')?.[1];
}
