// An invite limits a node only where credentials are required, and the requirement must not lock out an existing node.
import type { NodeCard } from '#protocols/presence.ts';

/** A node that has no credential for its work, and so prevents the requirement. */
export type AwaitedNode = Pick<NodeCard, 'name' | 'cluster'> & { readonly roles: readonly string[] };

/** Returns the command that creates the invite for an existing node. */
export function formatInviteCommand({ roles, cluster }: Omit<AwaitedNode, 'name'>): string {
  return `mindmesh org invite --roles ${roles.toSorted().join(',')} --cluster ${cluster || 'local'}`;
}

/** Explains why no new node can join, and the steps. */
export function describeAwaitedNodes(nodes: readonly AwaitedNode[]): { problem: string; fix: string } {
  const listNames = (some: readonly AwaitedNode[]) => some.map(({ name }) => name).join(', ');
  const commands = [...Map.groupBy(nodes, formatInviteCommand)].map(
    ([command, alike]) => `\`${command}\` for ${listNames(alike)}`,
  );
  return {
    problem: `a new node could claim any role, because these nodes have no credential for their work: ${listNames(nodes)}`,
    fix: `Create an invite for each on the issuer: ${commands.join('; ')}. Run the command that it prints on that node, and start the node if it is stopped. For a node that was removed permanently, run \`mindmesh peers forget NAME\`. Then repeat this command.`,
  };
}
