import { NODE_REVOKED, type PeerView } from '#protocols/api/operator.ts';
import { formatInviteCommand } from '../../../../adapters/credentials/awaited-nodes.ts';
import type { Paint } from '../../output/paint.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<PeerView>[] = [
  { head: 'NODE', cell: ({ name }) => name },
  { head: 'ROLES', cell: ({ roles }) => roles.join(',') },
  { head: 'CREDENTIAL', cell: formatCredentialState, paint: paintState },
  { head: 'ID', cell: ({ credential }) => credential?.id ?? '', wide: true },
  { head: 'PEER', cell: ({ peer }) => peer, wide: true },
];

const NO_KEYS_HINT = '\nThis node has no keys for its org. Create them on an orchestrator: mindmesh org init ORG\n';

const REQUIRED_NOTE = '\nCredentials are required, so each node has only the roles and generals of its credential.\n';
const NOT_REQUIRED_NOTE =
  '\nCredentials are not required, so any node can claim any role: docs/credentials.md#require-credentials\n';

/** Shows which nodes of the org have no matching credential, and how to get one. */
export const orgNodesRendering: Rendering<readonly PeerView[]> = {
  names: (peers) => peers.map(({ name }) => name),
  table: (peers, display) => {
    const nodes = peers.filter(({ refused }) => refused !== true);
    const lacking = nodes.filter(
      ({ credential }) => credential === undefined || (credential.problem ?? NODE_REVOKED) !== NODE_REVOKED,
    );
    const hasKeys = nodes.some(({ credential }) => credential !== undefined);
    const missing = nodes.filter(({ missesRevocations }) => missesRevocations).map(({ name }) => sanitize(name));
    const unenforced = `\nRevocations are not enforced on ${missing.join(', ')}. Run \`mindmesh status\` for the fix.\n`;
    const requirement = nodes.some(({ credential }) => credential?.required) ? REQUIRED_NOTE : NOT_REQUIRED_NOTE;
    return [
      renderTable(nodes, COLUMNS, display),
      hasKeys ? requirement + lacking.map(renderInviteHint).join('') : NO_KEYS_HINT,
      missing.length > 0 ? unenforced : '',
    ].join('');
  },
};

function formatCredentialState({ credential, state }: PeerView, { now }: Display): string {
  const { endsAt, problem = state === 'banned' ? 'revoked' : undefined } = credential ?? {};
  if (problem !== undefined || endsAt === undefined) return problem ?? '';
  return `${endsAt > now ? 'valid until' : 'expired at'} ${new Date(endsAt).toISOString()}`;
}

function paintState({ credential, state }: PeerView, paint: Paint, now: number): (text: string) => string {
  const isValid = credential?.problem === undefined && state !== 'banned' && (credential?.endsAt ?? 0) > now;
  return isValid ? paint.green : paint.red;
}

function renderInviteHint({ name, roles, cluster }: PeerView): string {
  const invite = formatInviteCommand({ roles, cluster });
  return `\n${sanitize(name)}: run this on an issuer, then run the command that it prints on the node:\n  ${sanitize(invite)}\n`;
}
