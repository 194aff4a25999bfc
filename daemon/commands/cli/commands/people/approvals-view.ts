import type { ApprovalLine } from '#protocols/api/people.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

/** Enough to tell texts apart, and more than `/mindmesh ok` needs. */
const SHORT_HASH_LENGTH = 12;

const COLUMNS: readonly Column<ApprovalLine>[] = [
  { head: 'AGE', right: true, cell: ({ at }, { now }) => formatAge(at, now) },
  { head: 'ASKED', wide: true, cell: ({ at }) => formatTimestamp(at) },
  {
    head: 'STATE',
    cell: ({ state }) => state,
    paint: ({ state }, paint) => {
      if (state === 'approved') return paint.green;
      return state === 'denied' ? paint.red : paint.yellow;
    },
  },
  { head: 'SUBJECT', cell: ({ subject }) => subject },
  { head: 'TEXT', cell: formatTextCode },
  { head: 'WHAT', flexible: true, cell: ({ what }) => what },
  { head: 'BY', cell: ({ by }) => by ?? '' },
  { head: 'VIA', wide: true, cell: ({ via }) => via ?? '' },
  { head: 'DECIDED', wide: true, cell: ({ saidAt }) => (saidAt === undefined ? '' : formatTimestamp(saidAt)) },
  { head: 'REASON', wide: true, flexible: true, cell: ({ reason }) => reason ?? '' },
  { head: 'SLOT', wide: true, cell: ({ slot }) => slot ?? '' },
  { head: 'EVENT', wide: true, cell: ({ eventId }) => eventId ?? '' },
];

/** `-o name` prints subject and hash, which `approvals approve` and `deny` take. */
export const approvalsRendering: Rendering<readonly ApprovalLine[]> = {
  names: (lines) => lines.map(formatName),
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};

/** The answer to a request. */
export const approvalRendering: Rendering<ApprovalLine> = {
  names: (line) => [formatName(line)],
  table: ({ subject, state, what, by, ...text }) =>
    `${sanitize(subject)} ${formatTextCode(text)}: ${sanitize(what)} is ${state}${by === undefined ? '' : ` by ${sanitize(by)}`}\n`,
};

function formatTextCode({ textHash, code = textHash }: Pick<ApprovalLine, 'textHash' | 'code'>): string {
  return code.slice(0, SHORT_HASH_LENGTH);
}

function formatName({ subject, textHash }: ApprovalLine): string {
  return `${subject} ${textHash}`;
}
