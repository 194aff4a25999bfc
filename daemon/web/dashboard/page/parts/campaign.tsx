import type { CampaignRow, CampaignView } from '#protocols/api/campaign.ts';
import {
  formatCampaignCost,
  formatCampaignState,
  formatCampaignTotals,
  listPendingBriefs,
} from '#protocols/display/campaign-text.ts';
import { hasRole } from '../me.ts';
import { buildHref } from '../router.ts';
import { ApproveProposals } from './approve-proposals.tsx';
import { DenyButton } from './deny-button.tsx';
import { Link } from './link.tsx';
import { State } from './state.tsx';
import { renderHiddenHeader, Table } from './table.tsx';
import { Text } from './text.tsx';

export function CampaignTable({ eventId, campaign }: { readonly eventId: string; readonly campaign: CampaignView }) {
  const { rows, approvalCode } = campaign;
  const pending = listPendingBriefs(rows);
  return (
    <div class="campaign">
      <Table columns={['Repository', 'State', 'Detail', 'Cost', renderHiddenHeader('Actions')]}>
        {rows.map(renderRow)}
      </Table>
      <p>{formatCampaignTotals(campaign)}</p>
      {approvalCode && pending.length > 1 && (
        <ApproveProposals proposals={pending} subject={eventId} hash={approvalCode}>
          Approve all
        </ApproveProposals>
      )}
    </div>
  );
}

function renderRow(row: CampaignRow) {
  const { repository, eventId, url, detail = '', needsPerson, proposal } = row;
  const state = formatCampaignState(row);
  const [pending] = listPendingBriefs([row]);
  return (
    <tr key={repository}>
      <td>{eventId ? <a href={buildHref('events', eventId)}>{repository}</a> : repository}</td>
      <td>
        <State is={state} />
        {needsPerson && state === formatCampaignState({ ...row, needsPerson: false }) && (
          <div>
            <State is="needs a person" />
          </div>
        )}
      </td>
      <td>
        <Text>{detail}</Text>{' '}
        {url && <Link to={url}>{url === proposal?.url ? 'View issue' : 'View pull request'}</Link>}
      </td>
      <td>{formatCampaignCost(row)}</td>
      <td>
        {pending && hasRole('operator') && (
          <>
            <ApproveProposals proposals={[pending]} subject={pending.subject} hash={pending.textHash}>
              Approve
            </ApproveProposals>{' '}
            <DenyButton {...pending} label="Decline" />
          </>
        )}
      </td>
    </tr>
  );
}
