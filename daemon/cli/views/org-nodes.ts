import { NODE_REVOKED, type PeerView } from '../../../protocols/api/operator.ts';
import { clean } from '../output/clean.ts';
import type { Paint } from '../output/paint.ts';
import type { Rendering } from '../output/rendering.ts';
import { type Column, table } from '../output/table.ts';

const COLUMNS: readonly Column<PeerView>[] = [
  { head: 'NODE', cell: ({ name }) => name },
  { head: 'ROLES', cell: ({ roles }) => roles.join(',') },
  { head: 'CREDENTIAL', cell: stateOf, paint: paintState },
  { head: 'ID', cell: ({ credential }) => credential?.id ?? '', wide: true },
  { head: 'PEER', cell: ({ peer }) => peer, wide: true },
];

const NO_KEYS = '\nThis node has no keys for its org. Create them on an orchestrator: mindmesh org init ORG\n';

/** Shows which nodes of the org lack a credential that fits, and how to get one. */
export const orgNodesRendering: Rendering<readonly PeerView[]> = {
  names: (peers) => peers.map(({ name }) => name),
  table: (peers, display) => {
    const nodes = peers.filter(({ refused }) => refused !== true);
    const lacking = nodes.filter(
      ({ credential }) => credential === undefined || (credential.problem ?? NODE_REVOKED) !== NODE_REVOKED,
    );
    const hasKeys = nodes.some(({ credential }) => credential !== undefined);
    const missing = nodes.filter(({ missesRevocations }) => missesRevocations).map(({ name }) => clean(name));
    const unenforced = `\nRevocations are not enforced on ${missing.join(', ')}: \`mindmesh status\` shows the fix.\n`;
    return [
      table(nodes, COLUMNS, display),
      hasKeys ? lacking.map(howTo).join('') : NO_KEYS,
      missing.length > 0 ? unenforced : '',
    ].join('');
  },
};

function stateOf({ credential, state }: PeerView): string {
  const { endsAt, problem = state === 'banned' ? 'revoked' : undefined } = credential ?? {};
  return problem ?? (endsAt === undefined ? '' : `valid until ${new Date(endsAt).toISOString()}`);
}

function paintState({ credential }: PeerView, paint: Paint): (text: string) => string {
  return credential !== undefined && credential.problem === undefined ? paint.green : paint.red;
}

function howTo({ name, roles, cluster }: PeerView): string {
  const invite = `mindmesh org invite --roles ${roles.join(',')} --cluster ${cluster || 'local'}`;
  return `\n${clean(name)}: run this on an issuer, then run the command that it prints on the node:\n  ${clean(invite)}\n`;
}
