import { CAMPAIGN_ROW_STATES, type CampaignRow, type CampaignView } from '#protocols/api/campaign.ts';
import { listPendingBriefs } from '#protocols/display/campaign-text.ts';
import { computeDigest } from '#protocols/ids.ts';
import { buildRepositoryEventId, type Campaign } from '#protocols/work/campaign.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { loadCampaignRow } from './row.ts';

/** Too many to find two sets of briefs with one code. */
const CODE_DIGITS = 32;

/**
 * Returns the table of a campaign; undefined for any other event.
 * @param cutoff wall-clock time before which events may have expired
 */
export async function loadCampaignView(
  { event, receivedAt = 0 }: EventHistory,
  parts: EventHistoryParts,
  cutoff = 0,
): Promise<CampaignView | undefined> {
  if (event?.data.campaign === undefined) return undefined;
  const { repositories, ...campaign } = event.data.campaign;
  const rows = await Array.fromAsync(repositories, async (repository) => {
    const history = await loadEventHistory(buildRepositoryEventId(event.id, repository), parts);
    return { repository, ...(await loadCampaignRow(history, receivedAt < cutoff, parts)) };
  });
  rows.sort((a, b) => CAMPAIGN_ROW_STATES.indexOf(a.state) - CAMPAIGN_ROW_STATES.indexOf(b.state));
  const pending = listPendingBriefs(rows).flatMap(({ subject, textHash }) => [subject, textHash]);
  return {
    ...campaign,
    state: combineStates(rows, isListPartial(event.data.campaign)),
    rows,
    cost: sumCosts(rows.map(({ cost }) => cost)),
    approvalCode: pending.length === 0 ? undefined : computeDigest(pending, CODE_DIGITS),
  };
}

/** Whether a campaign may lack repositories that it was meant for. */
export function isListPartial({ repositories, omitted, caveat }: Campaign): boolean {
  return repositories.length === 0 || (omitted ?? caveat) !== undefined;
}

function combineStates(rows: readonly CampaignRow[], lacksRows: boolean): CampaignView['state'] {
  const has = (...states: CampaignRow['state'][]) => rows.some(({ state }) => states.includes(state));
  if (has('queued', 'running', 'building')) return 'running';
  if (has('waiting-for-approval') || rows.some(({ isEdited }) => isEdited)) return 'waiting-for-approval';
  return lacksRows || has('failed', 'cancelled', 'expired') || rows.some((row) => row.isPartial || row.needsPerson)
    ? 'incomplete'
    : 'done';
}
