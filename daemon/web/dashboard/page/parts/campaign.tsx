import type { CampaignView } from '../../../../../protocols/api/campaign.ts';
import {
  formatCampaignCost,
  formatCampaignState,
  formatCampaignTotals,
  listApprovalSteps,
} from '../../../../../protocols/display/campaign-text.ts';
import { buildHref } from '../router.ts';
import { Facts } from './facts.tsx';
import { Link } from './link.tsx';
import { State } from './state.tsx';
import { Table } from './table.tsx';
import { Text } from './text.tsx';

export function CampaignTable({ eventId, campaign }: { readonly eventId: string; readonly campaign: CampaignView }) {
  return (
    <>
      <h2>Repositories</h2>
      <Table columns={['Repository', 'State', 'Cost', 'Detail']}>
        {campaign.rows.map((row) => (
          <tr key={row.repository}>
            <td>{row.eventId ? <a href={buildHref('events', row.eventId)}>{row.repository}</a> : row.repository}</td>
            <td>
              <State is={formatCampaignState(row)} />
            </td>
            <td>{formatCampaignCost(row)}</td>
            <td>
              <Link to={row.url}>{row.url ?? ''}</Link> <Text>{row.detail ?? ''}</Text>
            </td>
          </tr>
        ))}
      </Table>
      <p>{formatCampaignTotals(campaign)}</p>
      <Facts
        rows={listApprovalSteps(eventId, campaign).map(([step, text]) => [step, <code key={step}>{text}</code>])}
      />
    </>
  );
}
