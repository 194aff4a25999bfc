import { findNewestCampaign } from '#agents/automate/campaigns/lookup.ts';
import { loadCampaignView } from '#agents/automate/campaigns/view.ts';
import { plural } from '#lib/plural.ts';
import type { ApprovalLine, ApprovalRequest } from '#protocols/api/people.ts';
import { listPendingBriefs } from '#protocols/display/campaign-text.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { findEvent } from '../queries.ts';
import type { Approvals } from './approvals.ts';

/**
 * Decides the pending briefs of a campaign one by one, each by its exact text. After an interruption the rest are still
 * pending, under a new code.
 * @returns undefined if the subject is no campaign
 * @throws MeshError `not-found` if no brief is pending, `usage` without the current code
 */
export async function decideCampaign(
  request: ApprovalRequest,
  approvals: Pick<Approvals, 'decide'>,
  parts: EventHistoryParts,
): Promise<ApprovalLine | undefined> {
  const { subject, hash, verdict } = request;
  const eventId = (await findEvent(subject, parts.tables)) ?? (await findNewestCampaign(subject, parts));
  const campaign = eventId && (await loadCampaignView(await loadEventHistory(eventId, parts), parts));
  if (eventId === undefined || campaign === undefined) return undefined;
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
      .decide({ ...request, subject: brief.subject, hash: brief.textHash })
      .catch((error: unknown) => {
        const problem = `${verdict} ${decided} of ${count}, then stopped at ${brief.subject}: ${errorMessage(error)}`;
        throw new MeshError('usage', { problem }, { fix });
      });
  }
  const whole = { subject: eventId, eventId, slot: undefined, textHash: hash, general: campaign.general };
  return line && { ...line, ...whole, what: `development of ${count}` };
}
