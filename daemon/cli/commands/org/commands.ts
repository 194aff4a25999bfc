import { ROLES_OF_NODES } from '../../../../protocols/credential.ts';
import type { Command, Option } from '../../command.ts';
import { ASKS_DAEMON, CONFIG_FILE, OUTPUT } from '../options.ts';
import { view } from '../view-command.ts';

const DIR: Option = {
  name: 'dir',
  type: 'text',
  value: 'DIR',
  help: 'folder of the org’s keys; default: org.dir of the configuration',
};

const GRANT: readonly Option[] = [
  {
    name: 'roles',
    type: 'list',
    value: 'ROLES',
    help: `what the node may do, separated by commas: ${ROLES_OF_NODES.join(', ')}`,
  },
  { name: 'cluster', type: 'text', value: 'NAME', help: 'cluster of the node', fallback: 'local' },
  {
    name: 'generals',
    type: 'list',
    value: 'NAMES',
    help: 'generals whose results count, separated by commas',
    fallback: 'all',
  },
];

/** Keys and credentials of this node's org. Only `org nodes`, and names in `org revoke`, need a running node. */
export const ORG_COMMANDS: readonly Command[] = [
  {
    name: 'org init',
    summary: "create the org's root key and its first issuing key",
    about:
      'Partners list the public root key in their orgs.yaml. The root key itself stays in this folder, best on a machine that is not part of the mesh; nodes that issue credentials get only the issuing key. A running node uses a new one within seconds. No file is ever replaced, and an org that has a root key gets another only with --new-root.',
    operands: [{ name: 'org', help: 'name of the org, as partners know it', required: true }],
    options: [
      DIR,
      {
        name: 'network',
        type: 'text',
        value: 'NAME',
        help: 'network that the credentials are for; default: mesh.network',
      },
      {
        name: 'folder',
        type: 'text',
        value: 'FOLDER',
        help: 'also write a folder for your configuration, policy, generals and manifests, with the keys in it',
      },
      { name: 'new-root', type: 'switch', help: 'replace a lost root key: see docs/organisations.md' },
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org init acme --dir ~/acme', 'on the machine that keeps the root key']],
    load: () => import('./init.ts'),
  },
  {
    name: 'org upgrade',
    summary: "bring the org's folder up to date with this version of mindmesh",
    about: 'Your changes are kept. Ends with 1 if you have to solve conflicts.',
    options: [
      { name: 'folder', type: 'text', value: 'FOLDER', help: 'folder that `org init --folder` made', fallback: '.' },
      ...OUTPUT,
    ],
    load: () => import('./upgrade.ts'),
  },
  {
    name: 'org issuer',
    summary: 'create a new issuing key before the old one expires',
    about:
      'An issuing key is valid for 90 days. Copy the new one over the old one on each issuer: running nodes read it without a restart, and credentials of the old key stay valid until they expire.',
    options: [DIR, ...OUTPUT, CONFIG_FILE],
    load: () => import('./issuer.ts'),
  },
  {
    name: 'org issue',
    summary: 'issue a credential for one node by hand',
    about: 'It is valid for 24 hours. A node that joins with an invite renews its credential automatically.',
    operands: [{ name: 'peer', help: 'peer id of the node: `mindmesh keygen` prints it', required: true }],
    options: [
      ...GRANT,
      {
        name: 'url',
        type: 'text',
        value: 'URL',
        help: 'address of an issuer that renews it, e.g. http://10.0.0.5:8090/enrol',
      },
      { name: 'file', type: 'text', value: 'FILE', help: 'file to write; default: PEER.json in the folder' },
      DIR,
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org issue 12D3KooW… --roles orchestrator', 'for a node at the border']],
    load: () => import('./issue.ts'),
  },
  {
    name: 'org invite',
    summary: 'invite one new node into the org',
    about:
      'Run it on a node that has the issuing key and the role orchestrator. If the mesh has a secret, the new node gets it, encrypted with the invite.',
    options: [
      ...GRANT,
      { name: 'ttl', type: 'text', value: 'TIME', help: 'how long the invite is valid', fallback: '1h' },
      {
        name: 'url',
        type: 'text',
        value: 'URL',
        help: 'address of the issuer as the new node reaches it; default: an address of this machine',
      },
      DIR,
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org invite --roles general --cluster eu', 'prints the line to run on the new node']],
    load: () => import('./invite.ts'),
  },
  {
    name: 'org nodes',
    summary: 'list the nodes, and how to get missing credentials',
    about:
      'Once every node has a credential that fits its roles and generals, the org can require them: set org.requireCredentials on an issuer.',
    options: ASKS_DAEMON,
    load: view(
      (client) => client.peers({ all: true }),
      async () => (await import('../../views/org-nodes.ts')).orgNodesRendering,
    ),
  },
  {
    name: 'org revoke',
    summary: 'revoke nodes, single credentials or issuing keys',
    about:
      'Adds them to the list that the org signs. Run it where the root key or the issuing key is; only the root key revokes issuing keys. A node with this folder passes the list on within seconds, to your own nodes and to other orgs. Without one, copy the file to a node. Names and short ids need a running node. Revokes nothing if one ID matches nothing or several nodes. Nodes whose credential comes from a revoked issuing key need a new invite.',
    operands: [
      {
        name: 'id',
        help: 'name of a node, its peer id or the last 8 characters of that, id of a credential or of an issuing key',
        required: true,
        many: true,
      },
    ],
    options: [
      {
        name: 'force',
        type: 'switch',
        help: 'also take peer ids and ids of credentials that the running node does not know',
      },
      DIR,
      ...OUTPUT,
      CONFIG_FILE,
    ],
    examples: [['mindmesh org revoke worker-2', 'on a node with the issuing key']],
    load: () => import('./revoke.ts'),
  },
  {
    name: 'join',
    summary: 'join an org with an invite',
    about:
      'Writes the credential, and what the issuer knows about the mesh, into the data directory. Afterwards `mindmesh run` needs no configuration, and the node renews its credential automatically.',
    operands: [{ name: 'invite', help: 'what `mindmesh org invite` printed', required: true }],
    options: [
      { name: 'data-dir', type: 'text', value: 'DIR', help: 'folder for the state of the node' },
      ...OUTPUT,
      CONFIG_FILE,
    ],
    load: () => import('./join.ts'),
  },
];
