import { joinShellWords } from '#lib/shell-words.ts';
import type { OrgKeys } from '../../../../adapters/credentials/org-folder.ts';
import { renderFacts } from '../../output/facts.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Abilities, renderAbilities } from './abilities-view.ts';

export interface OrgKeysView extends OrgKeys {
  /** For the `orgs.yaml` of partners. */
  readonly addresses: readonly string[];
  /** The root key is in the data directory of a node. */
  readonly isOnNode?: boolean;
  /** The previous issuing key, if it can still be misused. */
  readonly replaced?: { readonly id: string; readonly ends: number; readonly dir: string } | undefined;
}

export const orgKeysRendering: Rendering<OrgKeysView> = {
  names: ({ key }) => [key],
  table: ({ org, network, key, rootFile, issuerFile, issuer, issuerEnds, addresses, isOnNode, replaced }, display) =>
    [
      renderFacts(
        [
          ['org', `${org}: every node that does not join with an invite needs \`node.org: ${org}\``],
          ['root key', `${rootFile}: keep it off the nodes, with an offline copy`],
          ['public key', key],
          ['issuing key', `${issuerFile}: copy to DATA_DIR/org/ of each node that issues credentials`],
          ['id', issuer],
          ['valid until', `${new Date(issuerEnds).toISOString()}: before then, run \`mindmesh org issuer\``],
        ],
        display,
        '',
      ),
      isOnNode
        ? '\nwarning: the root key is in the data directory of a node, and would be lost or stolen with it. Move it to another machine, and pass its directory there with --dir.\n'
        : '',
      replaced
        ? `\nA copy of the old issuing key can be misused until ${new Date(replaced.ends).toISOString()}. To revoke it, give all issuers the new key, and wait a day for the nodes to renew. Its own revocations end with it, so append their ids to this command (docs/credentials.md#revoke-the-old-key):\n  ${sanitize(joinShellWords(['mindmesh', 'org', 'revoke', '--dir', replaced.dir, '--', replaced.id]))}\n`
        : '',
      '\nPartners add this to their orgs.yaml:\n',
      `  orgs:\n    ${sanitize(org)}:\n      keys: [${sanitize(key)}]\n      network: ${sanitize(network)}\n      addresses: [${sanitize(addresses.join(', '))}]\n`,
    ].join(''),
};

export interface IssuedView {
  readonly org: string;
  readonly peer: string;
  readonly roles: readonly string[];
  readonly cluster: string;
  readonly generals: readonly string[];
  readonly file: string;
}

export const issuedRendering: Rendering<IssuedView> = {
  names: ({ file }) => [file],
  table: ({ org, peer, roles, cluster, generals, file }, display) =>
    [
      renderFacts(
        [
          ['org', org],
          ['peer', peer],
          ['roles', roles.join(', ')],
          ['cluster', cluster],
          ['generals', generals.includes('*') ? 'all' : generals.join(', ')],
          ['credential', file],
        ],
        display,
        '',
      ),
      '\nCopy it to the node as DATA_DIR/org/credential.json. It is valid for 24 hours.\n',
    ].join(''),
};

export interface RevokedView {
  readonly org: string;
  /** Sequence number of the revocation list. */
  readonly seq: number;
  readonly file: string;
  readonly peers: readonly string[];
  readonly credentials: readonly string[];
  readonly issuers: readonly string[];
  /** False if everything was already revoked. */
  readonly changed: boolean;
  /** The running node has the list. */
  readonly applied: boolean;
  /** Names of the live nodes that do not enforce the list. */
  readonly missing: readonly string[];
  /** What happened, and what remains to be done. */
  readonly notes: readonly string[];
}

export const revokedRendering: Rendering<RevokedView> = {
  names: ({ peers, credentials, issuers }) => [...peers, ...credentials, ...issuers],
  table: ({ org, seq, file, peers, credentials, issuers, notes }, display) =>
    [
      renderFacts(
        [
          ['org', org],
          ['list', `${seq}, in ${file}`],
          ...peers.map((peer) => ['revoked nodes', peer] as const),
          ...credentials.map((id) => ['revoked credentials', id] as const),
          ...issuers.map((id) => ['revoked issuing keys', id] as const),
        ],
        display,
        '',
      ),
      ...notes.map((note) => `\n${sanitize(note)}\n`),
    ].join(''),
};

export interface InviteView {
  readonly org: string;
  readonly invite: string;
  readonly roles: readonly string[];
  readonly cluster: string;
  readonly generals: readonly string[];
  /** Wall-clock milliseconds. */
  readonly endsAt: number;
  /** The existing nodes that the invite is for. No new node can use it until credentials are required. */
  readonly onlyFor?: readonly string[];
  /** Shell commands that use the invite. */
  readonly commands: { readonly server: string; readonly script?: string; readonly helm?: string };
}

export const inviteRendering: Rendering<InviteView> = {
  names: ({ invite }) => [invite],
  table: ({ org, roles, cluster, generals, endsAt, onlyFor, commands }, display) =>
    [
      renderFacts(
        [
          ['org', org],
          ['roles', roles.join(', ')],
          ['cluster', cluster],
          ['generals', generals.includes('*') ? 'all' : generals.join(', ')],
          ['valid until', new Date(endsAt).toISOString()],
        ],
        display,
        '',
      ),
      '\nThe invite can be used once; keep it secret until then.\n',
      onlyFor ? renderExistingNodeCommand(onlyFor, commands) : renderInviteCommands(commands),
    ].join(''),
};

function renderExistingNodeCommand(names: readonly string[], { server }: InviteView['commands']): string {
  return `Its limits apply only when every node has a credential. Until then, no new node can use it.

Run this on ${sanitize(names.join(' or '))}, and start the node if it is stopped:
  ${sanitize(server)}
`;
}

function renderInviteCommands({ server, script, helm }: InviteView['commands']): string {
  if (script === undefined || helm === undefined) return `\nRun this on the new node:\n  ${sanitize(server)}\n`;
  return `
With kubectl connected to the new cluster, run this in a checkout of mindmesh:
  ${sanitize(script)}

Or with Helm:
  ${sanitize(helm)}

With Argo CD or Flux, put the invite into a Secret: docs/clusters.md#join-with-argo-cd-or-flux

Or on a server:
  ${sanitize(server)}

To let the generals read that cluster, add --cluster-tools, or --set settings.agents.tools.kubernetes.enabled=true.
They need a model of their own: docs/clusters.md#join
`;
}

export interface JoinedView {
  readonly org: string;
  readonly peer: string;
  readonly roles: readonly string[];
  readonly cluster: string;
  /** Directory with the credential. */
  readonly dir: string;
  /** Wall-clock milliseconds. */
  readonly endsAt: number;
  /** False if other nodes must list this one first. */
  readonly isAdmitted: boolean;
  /** False if the node keeps its credential. Then an issuer may not have confirmed that it is still a member. */
  readonly isNew: boolean;
  /** Why the invite was not used, if the node had joined with another one. */
  readonly inviteProblem?: string;
  /** Custom generals that the credential allows, and the configuration lacks. */
  readonly missingGenerals: readonly string[];
  /** The default name of the node, if HOST.CLUSTER is too long. */
  readonly shortName?: string;
  /** Whether `definitions.from` has an entry. */
  readonly runsAppliedSets: boolean;
  readonly abilities: Abilities;
}

const ORCHESTRATOR_NOTE = `
This node will route events, and inherits the routes of the other orchestrators.
If you have partners, copy from another orchestrator its routes and orgs.yaml. On a tailnet, set overlay to find them.
`;

const OPT_IN_NOTE = `
To run the generals and routes of \`mindmesh apply\`, add \`definitions: { from: [orchestrators] }\` to mindmesh.yaml.
`;

const REPEATED_NOTE = `
This node has already joined with this invite. Nothing was changed, and the issuer was not asked.
While the node runs, \`mindmesh status\` shows whether it is still a member: it may be revoked, or its credential expired.
`;

export const joinedRendering: Rendering<JoinedView> = {
  names: ({ peer }) => [peer],
  table: (view, display) =>
    [
      renderFacts(
        [
          ['org', view.org],
          ['peer', view.peer],
          ['roles', view.roles.join(', ')],
          ['cluster', view.cluster],
          [
            'credential',
            `in ${view.dir}, ${view.isNew ? 'renewed automatically' : `issued until ${new Date(view.endsAt).toISOString()}`}`,
          ],
        ],
        display,
        '',
      ),
      view.missingGenerals.length === 0
        ? ''
        : `\nwarning: the invite allows generals that are not built in: ${sanitize(view.missingGenerals.join(', '))}. To run them, list them with the others under generals in mindmesh.yaml (docs/generals.md). Applied generals require only definitions.from.\n`,
      view.isNew ? renderNextSteps(view) : '',
      renderAbilities(view.abilities, display),
      // Last, because the exit code does not show that the invite was not used.
      view.isNew ? '\nStart the node with `mindmesh run`.\n' : renderUnchanged(view),
    ].join(''),
};

function renderUnchanged({ inviteProblem }: JoinedView): string {
  if (inviteProblem === undefined) return REPEATED_NOTE;
  return `
warning: the invite was not used: ${sanitize(inviteProblem)}
This node has already joined, and keeps its credential. To change its roles, cluster or issuer, use a new invite.
`;
}

function renderNextSteps({ peer, roles, isAdmitted, shortName, runsAppliedSets }: JoinedView): string {
  return [
    shortName === undefined
      ? ''
      : `\nHOST.CLUSTER is too long for a name, so unless you set node.name, this node is ${sanitize(shortName)}.\n`,
    isAdmitted
      ? ''
      : `\nThe mesh has no secret, so add this node to mesh.peers on the other nodes:\n  - ${sanitize(peer)}\n`,
    roles.includes('orchestrator') ? ORCHESTRATOR_NOTE : '',
    runsAppliedSets || roles.every((role) => role === 'aggregator') ? '' : OPT_IN_NOTE,
  ].join('');
}
