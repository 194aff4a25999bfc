// Reports early what the issuer enforces when an invite is redeemed.
import { setTimeout as delay } from 'node:timers/promises';
import type { PeerView } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import { describeAwaitedNodes, formatInviteCommand } from '../../../../adapters/credentials/awaited-nodes.ts';
import { readIssued } from '../../../../adapters/credentials/invites.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { OperatorClient } from '../../client/client.ts';
import type { Terminal } from '../../terminal.ts';

/** A running node reads a new credential within 5 seconds, and a Pod asks for one as often. */
const CREDENTIAL_TIMEOUT_MS = 30_000;
const POLL_MS = 500;

/**
 * Returns the names of the existing nodes that alone can use the invite, or undefined if a new node can.
 * @param rights the roles and the cluster, if the command names both, as those for existing nodes do
 * @throws MeshError `usage` for a new node, while an existing one has no credential
 */
export async function findInvitees(
  rights: { readonly roles: readonly string[]; readonly cluster: string } | undefined,
  { node, mesh, org }: Settings,
  terminal: Terminal,
): Promise<string[] | undefined> {
  const client = new OperatorClient(node.socket);
  // Waiting gives no credential to a node that is offline, or that nobody has invited.
  const mayGetOne = async ({ live, peer }: PeerView) =>
    live && (mesh.expose !== undefined || org.pods.length > 0 || (await readIssued(org.dir, peer)) !== undefined);
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const awaited = (await client.peers({ all: true })).filter(({ needsCredential }) => needsCredential);
    if (awaited.length === 0) return undefined;
    const invitees = awaited.filter((each) => rights && formatInviteCommand(each) === formatInviteCommand(rights));
    if (invitees.length > 0) return invitees.map(({ name }) => name);
    if (waitedMs >= CREDENTIAL_TIMEOUT_MS || (await Promise.all(awaited.map(mayGetOne))).includes(false)) {
      const { problem, fix } = describeAwaitedNodes(awaited);
      throw new MeshError('usage', { problem }, { fix });
    }
    if (waitedMs === 0)
      terminal.stderr.write(`Waiting up to ${CREDENTIAL_TIMEOUT_MS / 1_000} s until every node has its credential…\n`);
    await delay(POLL_MS);
  }
}
