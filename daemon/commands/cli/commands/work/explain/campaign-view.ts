import { sumBy } from '#lib/sum.ts';
import type { CampaignRow, CampaignView } from '#protocols/api/campaign.ts';
import {
  formatCampaignCost,
  formatCampaignState,
  formatCampaignTotals,
  listApprovalSteps,
} from '#protocols/display/campaign-text.ts';
import type { Display } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';
import { type Column, renderTable } from '../../../output/table.ts';

const COLUMNS: readonly Column<CampaignRow>[] = [
  { head: 'REPOSITORY', cell: ({ repository }) => repository },
  { head: 'STATE', cell: formatCampaignState, paint: ({ state }, paint) => (state === 'failed' ? paint.red : String) },
  { head: 'COST', right: true, cell: formatCampaignCost },
  { head: 'EVENT', wide: true, cell: ({ eventId }) => eventId ?? '' },
  { head: 'DETAIL', flexible: true, wraps: true, cell: ({ url, detail }) => [url, detail].filter(Boolean).join(' ') },
];
const LINK: Column<CampaignRow> = { head: '', cell: ({ url }) => url ?? '' };

export function renderCampaign(eventId: string, campaign: CampaignView, display: Display): string {
  // A truncated link is useless, so the table may be wider than the window.
  const widths = [...COLUMNS.slice(0, display.wide ? -1 : -2), LINK].map(({ head, cell }) =>
    Math.max(head.length, ...campaign.rows.map((row) => cell(row, display).length)),
  );
  const width =
    display.width &&
    Math.max(
      display.width,
      sumBy(widths, (each) => each + 2),
    );
  const lines = [
    formatCampaignTotals(campaign),
    ...listApprovalSteps(eventId, campaign).map((step) => step.join(': ')),
  ];
  return `${renderTable(campaign.rows, COLUMNS, { ...display, width })}\n${lines.map((line) => `${sanitize(line)}\n`).join('')}`;
}
