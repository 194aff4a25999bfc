import type { ActionRecord } from '#protocols/records/agent-records.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import {
  FINDING_REOPENED,
  FINDING_RESOLVED,
  type ThreadChange,
  ThreadChangeSchema,
} from '#protocols/work/dismissal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadRecordedActions, type Recorded } from '#roles/replica/queries/subject-actions.ts';

export const THREAD_CHANGE_ID_PREFIX = 'thread-';

const TYPES: readonly string[] = [FINDING_RESOLVED, FINDING_REOPENED];

/** Returns the newest recorded change of each finding's thread on a pull request. */
export async function loadThreadChanges(subject: string, tables: Tables): Promise<readonly Recorded<ThreadChange>[]> {
  const kind = { idPrefix: THREAD_CHANGE_ID_PREFIX, type: TYPES, schema: ThreadChangeSchema };
  const changes = (await loadRecordedActions(subject, kind, tables)).toSorted((a, b) => a.number - b.number);
  return [...new Map(changes.map((each) => [each.remark, each])).values()];
}

/** Its `conversationId` is the pull request. */
export function isThreadChangeRecord(record: MeshRecord): record is ActionRecord {
  return record.type === 'action' && TYPES.includes(record.actionType);
}
