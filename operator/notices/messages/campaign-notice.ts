import { escapeControls } from '#lib/control-characters.ts';
import type { CampaignRow, CampaignView } from '#protocols/api/campaign.ts';
import { formatCampaignState, formatCampaignTotals, formatStateCounts } from '#protocols/display/campaign-text.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { MAX_TEXT_CHARACTERS } from './result-notice.ts';
import { COLOURS, shorten } from './style.ts';

/** More links would make a message too long for Slack. */
const MAX_NOTICE_ROWS = 25;
/** Shared by the rows that have a detail. */
const DETAIL_CHARACTERS = 1_200;
const MIN_DETAIL_CHARACTERS = 200;

const STATE_COLOURS: Readonly<Record<CampaignView['state'], number>> = {
  running: COLOURS.blue,
  'waiting-for-approval': COLOURS.yellow,
  incomplete: COLOURS.red,
  done: COLOURS.green,
};

/** Omits the approval code, like the notice of a single approval. */
export function buildCampaignNotice(eventId: string, campaign: CampaignView): Notice {
  const { title, state, approvalCode } = campaign;
  const rows = campaign.rows.toSorted((a, b) => Number(b.isNew) - Number(a.isNew));
  const limit = Math.max(MIN_DETAIL_CHARACTERS, DETAIL_CHARACTERS / rows.filter(({ isNew }) => isNew).length);
  const head = [formatCampaignTotals(campaign)];
  if (approvalCode !== undefined)
    head.push(
      `Each linked issue says how to accept or decline it. To accept them all, see \`mindmesh explain ${eventId}\``,
    );
  const lines = rows.slice(0, MAX_NOTICE_ROWS).map((row) => formatRow(row, Math.min(DETAIL_CHARACTERS, limit)));
  const render = () => {
    const omitted = rows.slice(lines.length);
    return [...head, ...lines, ...(omitted.length > 0 ? [`Not shown: ${formatStateCounts(omitted)}.`] : [])].join('\n');
  };
  while (lines.length > 0 && measureEscaped(render()) > MAX_TEXT_CHARACTERS) lines.pop();
  return { title: `${title}: ${formatCampaignState(campaign)}`, text: render(), colour: STATE_COLOURS[state] };
}

function formatRow(row: CampaignRow, limit: number): string {
  const detail = row.detail && `(${shorten(row.detail, Math.floor(limit))})`;
  return [`• ${row.repository}:`, formatCampaignState(row), row.url, detail].filter(Boolean).join(' ');
}

/** Discord needs a backslash before most punctuation. */
function measureEscaped(text: string): number {
  return escapeControls(text).replaceAll(/[\\*_~`|<>#[\]():]/g, '  ').length;
}
