import * as z from 'zod';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import type { ConversationRow } from '#roles/replica/queries/conversation.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { computePlanHash, parseSplit } from './issue-plan.ts';

/** What an approval must match, in addition to the text. */
export type WantedApproval = Pick<Row<'approvals'>, 'round' | 'plan'>;

/** How often the text had been built when it was announced. */
const BuildsSchema = z.object({ builds: z.int() });

export function describeWantedApproval(conversation: ConversationRow): WantedApproval {
  const { plan } = parseSplit(conversation);
  return { round: BuildsSchema.safeParse(conversation.analysis).data?.builds, plan: plan && computePlanHash(plan) };
}

/** Returns the decision about a request. An approval of an earlier round, or of another plan, does not answer it. */
export function findDecision(
  { subject, textHash }: { readonly subject: string; readonly textHash: string },
  { round = 0, plan }: WantedApproval,
  tables: Pick<Tables, 'get'>,
): Row<'approvals'> | undefined {
  const row = getRow(tables, 'approvals', tableKey(subject, textHash));
  const isForOther = row?.verdict === 'approved' && ((row.round ?? 0) < round || row.plan !== plan);
  return row?.lapsed === true || isForOther ? undefined : row;
}
