import type { NewToken, TokenLine } from '../../../protocols/api/token.ts';
import { facts } from '../output/facts.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { type Column, table } from '../output/table.ts';
import { clock } from '../output/words.ts';

const COLUMNS: readonly Column<TokenLine>[] = [
  { head: 'NAME', cell: ({ name }) => name },
  { head: 'ROLE', cell: ({ role }) => role },
  { head: 'CREATED', cell: ({ createdAt }) => day(createdAt) },
  { head: 'LAST USED', cell: ({ lastUsed }) => lastUsed ?? 'never' },
  {
    head: 'EXPIRES',
    cell: expiry,
    paint: ({ expiresAt }, paint) => (expiresAt === undefined ? (text) => text : paint.yellow),
  },
];

export const tokensRendering: Rendering<readonly TokenLine[]> = {
  names: (tokens) => tokens.map(({ name }) => name),
  table: (tokens, display) => table(tokens, COLUMNS, display),
};

/** `-o name` prints only the token, for scripts. */
export const newTokenRendering: Rendering<NewToken> = {
  names: ({ token }) => [token],
  table: (created, display) => {
    const rows: [string, string][] = [
      ['token', created.token],
      ['role', created.role],
      ['expires', expiry(created, display)],
    ];
    return `${facts(rows, display, '')}\nStore it now: it is not shown again. Commands use it as MINDMESH_TOKEN.\n`;
  },
};

export const revokedRendering: Rendering<TokenLine> = {
  names: ({ name }) => [name],
  table: ({ name, role }) => `${name} (${role}): revoked\n`,
};

function expiry({ expiresAt }: TokenLine, { now }: Display): string {
  if (expiresAt === undefined) return 'never';
  return expiresAt <= now ? 'expired' : clock(expiresAt);
}

function day(at: number): string {
  return new Date(at).toISOString().slice(0, 'yyyy-mm-dd'.length);
}
