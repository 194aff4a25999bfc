import { plural } from '#lib/plural.ts';
import type { CampaignRow, CampaignView } from '../api/campaign.ts';
import { formatAmount, formatNanoUsd } from '../work/cost.ts';
import type { ProposalNote } from '../work/proposal.ts';

/** Shared by the CLI, the dashboard and chat messages. Loads no schema. */

type CampaignStateFields = { readonly state: string } & Pick<CampaignRow, 'isUntested' | 'needsPerson' | 'isPaused'>;

export function formatCampaignState({ state, isUntested, needsPerson, isPaused }: CampaignStateFields): string {
  if (isPaused) return 'paused';
  // In other states, the approval or the draft comes first, and the detail names the rest.
  if (needsPerson && ['issue', 'answered', 'merged'].includes(state)) return 'waiting for a person';
  return `${isUntested ? 'untested ' : ''}${state.replaceAll('-', ' ')}`;
}

/** Returns `1 failed, 7 drafts`. */
export function formatStateCounts(rows: readonly CampaignRow[]): string {
  return [...Map.groupBy(rows, formatCampaignState)]
    .map(([state, { length }]) => (/(draft|issue)$/.test(state) ? plural(length, state) : `${length} ${state}`))
    .join(', ');
}

export function formatCampaignCost({ cost }: Pick<CampaignRow, 'cost'>): string {
  return formatAmount(cost, formatNanoUsd);
}

export function formatCampaignTotals(campaign: CampaignView): string {
  const { rows, omitted, caveat = '' } = campaign;
  if (rows.length === 0) return `No connected repository matched. ${caveat}`.trim();
  const count = plural(rows.length, 'repository', 'repositories');
  const unknown = rows.some(({ state }) => state === 'expired') ? ', without expired work' : '';
  const beyond = omitted === undefined ? '' : ` ${omitted} more exceeded the limit of one run and were skipped.`;
  return `${count}: ${formatStateCounts(rows)}. Cost: ${formatCampaignCost(campaign)}${unknown}.${beyond} ${caveat}`.trim();
}

export function listPendingBriefs(rows: readonly CampaignRow[]): ProposalNote[] {
  return rows.flatMap(
    ({ state, proposal, isEdited }) => (state === 'waiting-for-approval' && !isEdited && proposal) || [],
  );
}

/** Returns each step of approving the pending briefs, with its command. */
export function listApprovalSteps(eventId: string, { approvalCode }: CampaignView): [string, string][] {
  if (approvalCode === undefined) return [];
  return [
    ['Read the proposals', 'mindmesh approvals ls -o yaml'],
    ['Approve them all', `mindmesh approvals approve ${eventId} ${approvalCode}`],
  ];
}
