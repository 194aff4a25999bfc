import { truncate } from '#lib/truncate.ts';
import { computeDigest, type EventId, generalOfSlot } from '#protocols/ids.ts';
import { FINDING_REOPENED, FINDING_RESOLVED, type ThreadChange } from '#protocols/work/dismissal.ts';
import type { ReviewThread } from '#roles/ports/forge/review-threads.ts';
import { SUMMARY_SLOT } from '../queries/history.ts';
import { THREAD_CHANGE_ID_PREFIX } from '../queries/thread-changes.ts';
import { type Decision, hasId, type Remark } from '../remarks/remarks.ts';
import { recordRemarkAction, type VerdictParts } from '../remarks/verdicts.ts';
import type { Dismissed } from './dismissed.ts';

const MAX_TITLE_CHARS = 200;

/** Updates decisions from the threads, which are newer than any record. Only a person's resolution dismisses. */
export function withResolvedThreads(decisions: readonly Decision[], threads: readonly ReviewThread[]): Decision[] {
  const isResolution = (each: Decision, remark: string): each is Dismissed =>
    each.outcome === 'dismissed' && each.dismissal.how === 'resolved' && !each.dismissal.pull && each.remark === remark;
  const current = threads.flatMap(({ remark, resolvedBy: by }): Dismissed[] => {
    if (by === undefined) return [];
    const known = decisions.find((each) => isResolution(each, remark))?.known;
    return [{ remark, outcome: 'dismissed', dismissal: { how: 'resolved', by }, known }];
  });
  return [...decisions.filter((each) => !threads.some(({ remark }) => isResolution(each, remark))), ...current];
}

/** A pull request as it was just read from the forge. */
export interface ReadThreads {
  readonly subject: string;
  /** Any event of it that is still stored. */
  readonly eventId: EventId;
  /** With the state of `threads` applied. */
  readonly remarks: readonly Remark[];
  readonly threads: readonly ReviewThread[];
  /** Loaded before the threads were read: an outdated read then repeats an id instead of undoing a newer change. */
  readonly threadChanges: readonly ThreadChange[];
  /** Remarks that the summary shows as dismissed. The records of their dismissals may have expired. */
  readonly shown?: readonly Remark[];
}

/**
 * Records who dismissed a finding by resolving its thread, and when such a thread is open again. Each change has the
 * same id on every node, so it counts once.
 * @returns whether it recorded anything
 */
export async function recordThreadChanges(read: ReadThreads, parts: VerdictParts): Promise<boolean> {
  const { subject, eventId } = read;
  const changes = listThreadChanges(read);
  for (const change of changes) {
    const { remark, number, by, title } = change;
    await recordRemarkAction(
      { subject, eventId, slot: SUMMARY_SLOT, general: generalOfSlot(SUMMARY_SLOT), actor: by ?? '' },
      {
        actionId: `${THREAD_CHANGE_ID_PREFIX}${computeDigest([subject, remark, `${number}`], 20)}`,
        actionType: by === undefined ? FINDING_REOPENED : FINDING_RESOLVED,
        payload: { ...change, title: truncate(parts.redact(title), MAX_TITLE_CHARS) },
      },
      parts,
    );
  }
  return changes.length > 0;
}

function listThreadChanges({ remarks, threads, threadChanges, shown = [] }: ReadThreads): ThreadChange[] {
  return threads.flatMap(({ remark: id, resolvedBy: by }): ThreadChange[] => {
    const remark = remarks.find((each) => hasId(each, id));
    const last = threadChanges.find((each) => each.remark === id);
    // Resolving the thread of a fixed or otherwise dismissed finding decides nothing.
    if (remark === undefined || by === last?.by || (by !== undefined && remark.dismissal?.how !== 'resolved'))
      return [];
    const isShown = shown.some((each) => hasId(each, id) && each.dismissal?.by === by);
    if (last === undefined && remark.isRestored && isShown) return [];
    return [{ by, remark: id, severity: remark.severity, title: remark.title, number: (last?.number ?? -1) + 1 }];
  });
}
