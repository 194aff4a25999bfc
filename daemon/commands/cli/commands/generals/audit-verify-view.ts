import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import type { VerifiedPart, VerifyView } from '#protocols/api/audit.ts';
import { formatTimestamp, shortPeer } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';

const DROPPED = 'can no longer be checked: deleted by retention';

/** Display label of each record type. */
const RECORD_LABELS: Readonly<Record<string, string>> = {
  event: 'event received',
  distribution: 'routing decision',
  accepted: 'task accepted',
  started: 'execution started',
  done: 'result',
  failed: 'failure',
  'handed-back': 'task handed back',
  superseded: 'task superseded',
  dead: 'task dead-lettered',
  retried: 'retry by an operator',
  dropped: 'dead letter dropped',
  intended: 'effect planned',
  effect: 'effect done',
  settled: 'event settled',
};

const COLUMNS: readonly Column<VerifiedPart>[] = [
  { head: 'TIME', cell: ({ at }) => (at === undefined ? '' : formatTimestamp(at)) },
  { head: 'WHAT', cell: formatPartLabel },
  { head: 'SLOT', cell: ({ slot }) => slot ?? '' },
  { head: 'SIGNED BY', cell: formatSigner },
  {
    head: 'CHECKED',
    cell: ({ state, reason }) =>
      state === 'verified' ? 'yes' : state === 'dropped' ? DROPPED : `NO: ${reason ?? 'the signature is invalid'}`,
    paint: ({ state }, { green, yellow, red }) => (state === 'verified' ? green : state === 'dropped' ? yellow : red),
  },
  { head: 'EVENT', wide: true, cell: ({ eventId }) => eventId ?? '' },
  { head: 'PEER', wide: true, cell: ({ signer }) => signer.peer },
];

/** Shows each part with its signer, and a verdict. */
export const verifiedRendering: Rendering<VerifyView> = {
  names: ({ parts }) => parts.flatMap(({ state, eventId }) => (state === 'failed' && eventId ? [eventId] : [])),
  table: (view, display) => {
    const shown = COLUMNS.filter(({ head }) => view.since === undefined || (head !== 'TIME' && head !== 'SLOT'));
    const list = view.parts.length === 0 ? '' : `${renderTable(view.parts, shown, display)}\n`;
    return `${list}${formatVerdict(view, display.paint)}\n`;
  },
};

function formatPartLabel({ what, count, signer }: VerifiedPart): string {
  const partnerLabel = { answer: `answer of ${signer.org}`, request: `request of ${signer.org}` }[what];
  if (what === 'records') return plural(count ?? 1, 'record');
  const label = partnerLabel ?? RECORD_LABELS[what] ?? what;
  return count === undefined ? label : `${count} × ${label}`;
}

function formatSigner({ signer: { org, name, peer }, what }: VerifiedPart): string {
  const node = name ?? shortPeer(peer);
  return what === 'answer' || what === 'request' ? `${node} of ${org}` : node;
}

function formatVerdict({ events, parts, since }: VerifyView, { green, yellow, red }: Display['paint']): string {
  const count = (state: VerifiedPart['state']) =>
    sumBy(parts, (part) => (part.state === state ? (part.count ?? 1) : 0));
  const scope = since === undefined ? '' : ` of ${plural(events, 'event')} since ${formatTimestamp(since)}`;
  const [verified, dropped, failed] = [count('verified'), count('dropped'), count('failed')];
  const valid = `${plural(verified, 'part')}${scope} ${verified === 1 ? 'has a valid signature' : 'have valid signatures'}`;
  if (failed > 0) return `${red('not verified')}: ${plural(failed, 'part')} failed, ${valid}`;
  if (dropped > 0) return `${yellow('incomplete')}: ${valid}, ${dropped} can no longer be checked`;
  return `${green('verified')}: ${valid}`;
}
