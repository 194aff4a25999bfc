import type { NewToken, RevokedToken, TokenLine } from '#protocols/api/token.ts';
import { formatUtcDay } from '#protocols/time.ts';
import { renderFacts } from '../../output/facts.ts';
import { formatTimestamp } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<TokenLine>[] = [
  { head: 'NAME', cell: ({ name }) => name },
  { head: 'ROLE', cell: ({ role }) => role },
  { head: 'CREATED', cell: ({ createdAt }) => formatUtcDay(createdAt) },
  { head: 'LAST USED', cell: ({ lastUsed }) => lastUsed ?? 'never' },
  {
    head: 'EXPIRES',
    cell: formatExpiry,
    paint: ({ expiresAt }, paint) => (expiresAt === undefined ? (text) => text : paint.yellow),
  },
];

export const tokensRendering: Rendering<readonly TokenLine[]> = {
  names: (tokens) => tokens.map(({ name }) => name),
  table: (tokens, display) => renderTable(tokens, COLUMNS, display),
};

/** `-o name` prints only the token, for scripts. */
export const newTokenRendering: Rendering<NewToken> = {
  names: ({ token }) => [token],
  table: (created, display) => {
    const rows: [string, string][] = [
      ['token', created.token],
      ['role', created.role],
      ['expires', formatExpiry(created, display)],
    ];
    return `${renderFacts(rows, display, '')}\nSave the token now: it is not shown again. To use it with the CLI, set MINDMESH_TOKEN.\n`;
  },
};

export const revokedRendering: Rendering<RevokedToken> = {
  names: ({ name }) => [name],
  table: ({ name, role, unreached }) => {
    const done = `${name} (${role}): revoked\n`;
    if (unreached === undefined) return done;
    return `${done}Unreachable nodes: ${sanitize(unreached.join(', '))}. The token’s sessions on those nodes end when the nodes reconnect.\n`;
  },
};

function formatExpiry({ expiresAt }: TokenLine, { now }: Display): string {
  if (expiresAt === undefined) return 'never';
  return expiresAt <= now ? 'expired' : formatTimestamp(expiresAt);
}
