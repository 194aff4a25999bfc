import { CREDENTIAL_ROLES } from '#protocols/orgs/credential.ts';
import type { CommandTable, Option } from '../../command.ts';
import { CONFIG_FILE, OUTPUT_OPTIONS, QUERY_OPTIONS, WATCHABLE_QUERY_OPTIONS } from '../options.ts';
import { POLICY_COMMANDS } from '../policy/commands.ts';
import { createViewLoader } from '../view-command.ts';

const DIR_OPTION: Option = {
  name: 'dir',
  type: 'text',
  value: 'DIR',
  help: "directory of the organisation's keys (default: org.dir)",
};

const KEY_TTL_OPTION: Option = {
  name: 'ttl',
  type: 'text',
  value: 'TIME',
  help: 'lifetime of the issuing key, from 30d to 3650d (default: 3650d)',
};

const GRANT_OPTIONS: readonly Option[] = [
  {
    name: 'roles',
    type: 'list',
    value: 'ROLES',
    help: `comma-separated roles of the node: ${CREDENTIAL_ROLES.join(', ')}`,
  },
  { name: 'cluster', type: 'text', value: 'NAME', help: 'cluster of the node', fallback: 'local' },
  {
    name: 'generals',
    type: 'list',
    value: 'NAMES',
    help: 'comma-separated generals whose results are accepted',
    fallback: 'all',
  },
];

/** Keys and credentials of this node's org. Only `org nodes`, `partners` and `org revoke NAME` need a running node. */
export const ORG_COMMANDS: CommandTable = [
  { name: 'org', summary: 'Manage keys, credentials and invites', featured: 'mesh' },
  {
    name: 'org init',
    summary: "Create the organisation's root key and first issuing key",
    about:
      'Partners add the public root key to their orgs.yaml. The root key stays in the key directory (--dir), ideally on a machine outside the mesh; nodes that issue credentials get only the issuing key. A running node picks up a new issuing key within seconds. Never overwrites a file. If the organisation already has a root key, creating another requires --new-root.',
    operands: [{ name: 'org', help: 'organisation name, as known to partners', required: true }],
    options: [
      DIR_OPTION,
      {
        name: 'network',
        type: 'text',
        value: 'NAME',
        help: 'network in which the credentials are valid (default: mesh.network)',
      },
      {
        name: 'folder',
        type: 'text',
        value: 'FOLDER',
        help: 'also create a folder with configuration, policy, generals and manifests, and put the keys in it',
      },
      KEY_TTL_OPTION,
      { name: 'new-root', type: 'switch', help: 'replace a lost root key; see docs/credentials.md' },
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org init acme --dir ~/acme', 'Run on the machine that will hold the root key']],
    load: () => import('./init.ts'),
  },
  {
    name: 'org upgrade',
    summary: "Upgrade the organisation's directory to this version of mindmesh",
    about: 'Keeps your changes. Exits with 1 if there are conflicts to resolve.',
    options: [
      { name: 'folder', type: 'text', value: 'FOLDER', help: 'folder created by `org init --folder`', fallback: '.' },
      ...OUTPUT_OPTIONS,
    ],
    load: () => import('./upgrade.ts'),
  },
  {
    name: 'org issuer',
    summary: 'Replace the issuing key',
    about:
      'Copy the new key over the old one on each issuer. Running nodes reload it without a restart, and credentials signed by the old key stay valid until they expire. The old key can issue credentials until it expires too, so the command prints how to revoke it.',
    options: [DIR_OPTION, KEY_TTL_OPTION, ...OUTPUT_OPTIONS, CONFIG_FILE],
    load: () => import('./issuer.ts'),
  },
  {
    name: 'org issue',
    summary: 'Issue a node credential manually',
    about:
      'The credential is valid for 24 hours. A node that joins with an invite renews its credential automatically.',
    operands: [{ name: 'peer', help: 'peer id of the node, as printed by `mindmesh keygen`', required: true }],
    options: [
      ...GRANT_OPTIONS,
      {
        name: 'url',
        type: 'text',
        value: 'URL',
        help: 'issuer URL for renewals, e.g. http://10.0.0.5:8090/enrol',
      },
      { name: 'file', type: 'text', value: 'FILE', help: 'output file (default: PEER.json in the key directory)' },
      DIR_OPTION,
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org issue 12D3KooW… --roles orchestrator', 'Issue a credential for an orchestrator']],
    load: () => import('./issue.ts'),
  },
  {
    name: 'org invite',
    summary: 'Create an invite for one new node',
    about:
      'Run this on a node that has the issuing key and the orchestrator role. The new node receives mesh.secret, encrypted with the invite. A single node generates that secret if it has none. While an existing node has no credential, only the invites that `mindmesh org nodes` shows can be created. With mesh.expose, an invite for the generals of another cluster also prints the commands that install them in Kubernetes, and --generals defaults to triage. There, --cluster defaults to the cluster of this node. See docs/clusters.md.',
    options: [
      ...GRANT_OPTIONS,
      { name: 'ttl', type: 'text', value: 'TIME', help: 'lifetime of the invite', fallback: '1h' },
      {
        name: 'url',
        type: 'text',
        value: 'URL',
        help: 'issuer URL, reachable from the new node (default: mesh.expose, or an address of this machine)',
      },
      DIR_OPTION,
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org invite --roles general --cluster eu', 'Print the command to run on the new node']],
    load: () => import('./invite.ts'),
  },
  {
    name: 'org verify',
    summary: "Verify that this node's cluster answers questions",
    about:
      'Run this on a node that joined with an invite. Its issuer asks the cluster a test question, as `mindmesh ask --cluster NAME` does, which costs one model call. Exits with 6 if the question is not answered.',
    options: [...OUTPUT_OPTIONS, CONFIG_FILE],
    load: () => import('./verify.ts'),
  },
  {
    name: 'org nodes',
    summary: 'List nodes, and how to obtain missing credentials',
    about:
      'Credentials are required once a node has joined by invite, and every node has a credential that matches its roles and generals.',
    isList: true,
    options: QUERY_OPTIONS,
    load: createViewLoader(
      (client) => client.peers({ all: true }),
      async () => (await import('./nodes-view.ts')).orgNodesRendering,
    ),
  },
  {
    name: 'org revoke',
    summary: 'Revoke nodes, credentials or issuing keys',
    about:
      "Adds them to the organisation's signed revocation list. Run this on a machine that has the root key or the issuing key; only the root key can revoke issuing keys. A node that uses the key directory (--dir) distributes the list within seconds, to your own nodes and to other organisations. Otherwise, copy the file to a node. Names and short ids require a running node. Revokes nothing if any ID is unknown or ambiguous. Nodes whose credential was signed by a revoked issuing key need a new invite. Exits with 1 while a live node does not enforce the list: fix that node, and run it again.",
    operands: [
      {
        name: 'id',
        help: 'node name, peer id or its last 8 characters, credential id, or issuing key id',
        required: true,
        many: true,
      },
    ],
    options: [
      {
        name: 'force',
        type: 'switch',
        help: 'accept peer ids and credential ids unknown to the running node',
      },
      DIR_OPTION,
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org revoke worker-2', 'Revoke a node; run on a node that has the issuing key']],
    load: () => import('./revoke.ts'),
  },
  {
    name: 'join',
    summary: 'Join an organisation with an invite',
    featured: 'mesh',
    about:
      "Writes the credential and the issuer's mesh settings to the data directory. After that, `mindmesh run` needs no configuration, and the node renews its credential automatically. Repeating the command with the same invite changes nothing, and does not ask the issuer: `mindmesh status` shows whether the node is still a member. If any other invite does not work, a node with a valid credential keeps it, prints a warning and exits with 0.",
    operands: [
      {
        name: 'invite',
        help: 'invite printed by `mindmesh org invite`; text around it and line breaks are ignored',
        required: true,
        many: true,
      },
    ],
    options: [
      { name: 'data-dir', type: 'text', value: 'DIR', help: 'data directory of the node' },
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    load: () => import('./join.ts'),
  },
];

export const PARTNER_COMMANDS: CommandTable = [
  {
    name: 'partners',
    summary: 'Show partners, their quotas, and the tasks exchanged with them',
    about:
      'Shows for each partner organisation its connection status, today’s remaining quotas, and the tasks in both directions with their cost. Run it on an orchestrator. See docs/organisations.md.',
    options: [
      { name: 'since', type: 'text', value: 'DAY', help: 'start date (UTC), or a duration', fallback: '7d' },
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [['mindmesh partners --since 1d', "Show today's tasks and costs"]],
    load: () => import('./partners.ts'),
  },
  ...POLICY_COMMANDS,
];
