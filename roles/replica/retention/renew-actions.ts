import type { ActionRecord } from '#protocols/records/agent-records.ts';
import { withVersion } from '#protocols/records/version.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '../../ports/store/tables.ts';
import type { Sweep } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import { getJudgedSubject } from '../tables/summaries.ts';
import { appendOutcomeItems } from './append-outcome-items.ts';
import { CARRIED_LIMITS, type OpenSubjects } from './open-subjects.ts';

/**
 * Records the verdicts, proofs and thread changes of open pull requests again when their records are old (L10). Returns
 * the ids of those that must not expire: without them, a copied review would show a fixed finding as open.
 */
export async function renewActions(
  { subjects, copied }: OpenSubjects,
  { cutoff, now, tables, journal }: Sweep,
): Promise<ReadonlySet<string>> {
  const retained = new Set<string>();
  const due: ActionRecord[] = [];
  for (const subject of subjects.union(copied)) {
    for (const action of (await loadJudgingActions(subject, tables)).slice(-CARRIED_LIMITS.actions)) {
      retained.add(action.actionId);
      if ((getRenewalTime(action.actionId, tables) ?? action.at) <= cutoff) due.push(action);
    }
  }
  if (journal !== undefined) await appendOutcomeItems('actions', due, now, journal);
  return retained;
}

export function getRenewalTime(actionId: string, tables: Pick<Tables, 'get'>): number | undefined {
  return getRow(tables, 'agent_rows', tableKey('agent_actions', actionId))?.at;
}

/** Oldest first. */
async function loadJudgingActions(subject: string, tables: Tables): Promise<ActionRecord[]> {
  const index = await tables.range('agent_actions_subject', { prefix: tableKey(subject, '') });
  return index.flatMap(([key]): ActionRecord[] => {
    const row = getRow(tables, 'agent_actions', key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1));
    if (row === undefined || getJudgedSubject(row) === undefined) return [];
    const { id: actionId, agent_type: agentType, action_type: actionType, payload, created_at: at } = row;
    const by = getRow(tables, 'agent_actions_created_at', tableKey(sortable(at), actionId));
    const fields = { at, actionId, conversationId: subject, agentType, actionType, payload };
    return typeof by === 'object' ? [withVersion({ type: 'action', ...by, ...fields })] : [];
  });
}
