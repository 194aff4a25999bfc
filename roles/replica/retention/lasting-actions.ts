import type { ActionRecord } from '#protocols/records/agent-records.ts';
import { withVersion } from '#protocols/records/version.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '../../ports/store/tables.ts';
import { buildSubjectKeys } from '../tables/agents.ts';
import { type LastingRowsOf, remove } from '../tables/projection.ts';
import { getRow } from '../tables/rows.ts';
import { getJudgedSubject } from '../tables/summaries.ts';
import { iterateExpiredIds } from './expire-agents.ts';
import { CARRIED_LIMITS } from './open-subjects.ts';

/**
 * The verdicts, proofs and thread changes of a pull request last while it is open: without them, a copied review would
 * show a fixed finding as open. Other actions expire with the retention.
 */
export const LASTING_ACTIONS: LastingRowsOf<'actions'> = {
  field: 'actions',
  async *iterate({ cutoff, carriedSubjects, tables }) {
    const kept = new Set<string>();
    for (const subject of carriedSubjects) {
      for (const action of (await loadJudgingActions(subject, tables)).slice(-CARRIED_LIMITS.actions)) {
        kept.add(action.actionId);
        yield { item: action, recordedAt: getRenewalTime(action.actionId, tables) ?? action.at };
      }
    }
    for await (const old of iterateExpiredIds('agent_actions_created_at', cutoff, tables)) {
      for (const { key, id } of old) {
        // A node that has just joined may have a renewed action, but not yet its pull request.
        if (kept.has(id) || (getRenewalTime(id, tables) ?? cutoff) > cutoff) continue;
        const row = getRow(tables, 'agent_actions', id);
        const deletions = [
          remove('agent_actions_created_at', key),
          ...buildSubjectKeys(row).map((each) => remove('agent_actions_subject', each)),
          remove('agent_actions', id),
          remove('agent_rows', tableKey('agent_actions', id)),
        ];
        yield { deletions, subject: getJudgedSubject(row) };
      }
    }
  },
};

function getRenewalTime(actionId: string, tables: Pick<Tables, 'get'>): number | undefined {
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
