import { findNewestCampaign } from '#agents/automate/campaigns/lookup.ts';
import { loadCampaignView } from '#agents/automate/campaigns/view.ts';
import { plural } from '#lib/plural.ts';
import type { CampaignView } from '#protocols/api/campaign.ts';
import type { ApprovalLine, ApprovalRequest } from '#protocols/api/people.ts';
import { listPendingBriefs } from '#protocols/display/campaign-text.ts';
import { UNDECIDED } from '#protocols/display/seen-state.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { findEvent } from '../queries.ts';
import { stateChangedError } from '../state-changed.ts';
import { type Approvals, describeVerdict } from './approvals.ts';

const MAX_NAMED_DECISIONS = 3;

/**
 * Decides the pending briefs of a campaign one by one, each by its exact text. After an interruption the rest are still
 * pending, under a new code.
 * @returns undefined if the subject is no campaign
 * @throws MeshError `not-found` if no brief is pending, `usage` without the current code, `state-changed`
 */
export async function decideCampaign(
  request: ApprovalRequest,
  approvals: Pick<Approvals, 'decide'>,
  parts: EventHistoryParts,
): Promise<ApprovalLine | undefined> {
  const { subject, hash, verdict, seen } = request;
  const eventId = (await findEvent(subject, parts.tables)) ?? (await findNewestCampaign(subject, parts));
  const campaign = eventId && (await loadCampaignView(await loadEventHistory(eventId, parts), parts));
  if (eventId === undefined || campaign === undefined) return undefined;
  if (seen !== undefined && hash !== undefined && hash !== campaign.approvalCode)
    throw stateChangedError(verdict, describeChange(campaign, parts));
  const explain = `Run \`mindmesh explain ${eventId}\``;
  if (campaign.approvalCode === undefined)
    throw new MeshError(
      'not-found',
      { what: 'pending brief in campaign', id: eventId },
      { fix: `${explain} to see its state.` },
    );
  const fix = `${explain}, read the pending briefs, and repeat the command with the code below the table.`;
  if (hash !== campaign.approvalCode) {
    const cause =
      hash === undefined
        ? 'a campaign requires its approval code'
        : `the code ${hash} does not match the briefs that are pending now`;
    throw new MeshError('usage', { problem: `nothing was ${verdict}: ${cause}` }, { fix });
  }
  const briefs = listPendingBriefs(campaign.rows);
  const count = plural(briefs.length, 'brief');
  let line: ApprovalLine | undefined;
  for (const [decided, brief] of briefs.entries()) {
    line = await approvals
      .decide({ ...request, subject: brief.subject, hash: brief.textHash, seen: UNDECIDED })
      .catch((error: unknown) => {
        const problem = `${verdict} ${decided} of ${count}, then stopped at ${brief.subject}: ${errorMessage(error)}`;
        throw new MeshError('usage', { problem }, { fix });
      });
  }
  const whole = { subject: eventId, eventId, slot: undefined, textHash: hash, general: campaign.general };
  return line && { ...line, ...whole, what: `development of ${count}` };
}

/** Offers no way to decide anyway, because the briefs that are pending now may include one that the person has not read. */
function describeChange({ rows }: CampaignView, { tables }: EventHistoryParts): string {
  const decisions = rows.flatMap(({ proposal }) => {
    const row = proposal && getRow(tables, 'approvals', tableKey(proposal.subject, proposal.textHash));
    return row ? [{ at: row.at, text: describeVerdict(proposal.subject, row) }] : [];
  });
  const latest = decisions.sort((a, b) => b.at - a.at).slice(0, MAX_NAMED_DECISIONS);
  const named = latest.length === 0 ? '' : `. Most recently, ${latest.map(({ text }) => text).join('; ')}`;
  return `the pending proposals of the campaign have changed${named}`;
}
