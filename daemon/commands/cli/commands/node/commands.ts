import { ACCESS_ROLES } from '#protocols/api/access.ts';
import { getString } from '../../args.ts';
import type { CommandTable } from '../../command.ts';
import { CONNECT_OPTIONS } from '../diagnose/options.ts';
import { BY, CONFIG_FILE, DAEMON_OPTIONS, QUERY_OPTIONS, WATCHABLE_QUERY_OPTIONS } from '../options.ts';
import { resolveActor } from '../requests.ts';
import { createViewLoader } from '../view-command.ts';

/** Start nodes and inspect the mesh. */
export const NODE_COMMANDS: CommandTable = [
  {
    name: 'run',
    summary: 'Run a node in the foreground',
    featured: 'mesh',
    about:
      'Every configuration key has a default; `mindmesh config view` shows the values. Ctrl-C drains the node and shuts it down; a second Ctrl-C exits immediately.',
    options: [CONFIG_FILE],
    takesConfig: true,
    examples: [
      ['mindmesh run --config /etc/mindmesh/mindmesh.yaml', 'Run with a configuration file'],
      ['mindmesh run --role general --general security', 'Run one general with default settings'],
    ],
    load: () => import('./run.ts'),
  },
  {
    name: 'dev',
    summary: 'Run a local demo mesh and send it sample events',
    featured: 'start',
    options: [
      { name: 'headless', type: 'switch', help: 'suppress progress output' },
      { name: 'no-sample', type: 'switch', help: 'do not send the sample events' },
      { name: 'keep', type: 'switch', help: 'keep the data on exit' },
      {
        name: 'ports',
        type: 'text',
        choices: ['auto', 'default'],
        help: 'ports to listen on; auto picks free ones',
        fallback: 'default',
      },
      {
        name: 'orgs',
        type: 'text',
        choices: ['1', '2'],
        help: 'number of organisations; with 2, one runs a general for the other',
        fallback: '1',
      },
      { name: 'json', type: 'switch', help: 'print one JSON line when the mesh is ready' },
      { name: 'data-dir', type: 'text', value: 'DIR', help: 'directory for state that persists across restarts' },
      {
        name: 'config',
        type: 'text',
        value: 'FILE',
        help: 'configuration file with models, routes and a token to read GitHub',
      },
    ],
    load: () => import('./dev.ts'),
  },
  {
    name: 'dev crash',
    summary: 'Kill a node of the running demo, and watch its tasks finish',
    about:
      'Opens a sample pull request whose diff loads slowly, kills the node that holds most of its tasks with SIGKILL, and restarts that node. Exits with 1 unless the tasks finish. Affects only the nodes of `mindmesh dev`.',
    load: () => import('./dev-crash.ts'),
  },
  {
    name: 'status',
    summary: 'Show node status, and problems across the organisation',
    featured: 'mesh',
    about: 'Each problem is shown with a fix.',
    options: [
      { name: 'check', type: 'switch', help: 'exit with 1 if any node has a problem' },
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    load: () => import('./status.ts'),
  },
  {
    name: 'ui',
    summary: 'Open the dashboard in a browser, signed in',
    featured: 'work',
    about: 'Prints a single-use sign-in link. From another machine, first forward port 3000 of the node.',
    options: [
      { name: 'role', type: 'text', choices: ACCESS_ROLES, help: 'role of the browser session', fallback: 'your own' },
      { name: 'no-open', type: 'switch', help: 'print the link without opening a browser' },
      ...DAEMON_OPTIONS,
    ],
    load: () => import('./ui.ts'),
  },
  {
    name: 'doctor',
    summary: 'Check the dependencies of all nodes and suggest fixes',
    featured: 'mesh',
    about:
      'Checks peers, clock, credential, policy and disk and, if configured, the overlay network, Kubernetes, models and GitHub, on every node of the org. Names the nodes that could not be checked. Exits with 1 if a check fails.',
    options: QUERY_OPTIONS,
    load: () => import('./doctor.ts'),
  },
  {
    name: 'peers',
    summary: 'List the nodes of the mesh, as seen by this node',
    featured: 'mesh',
    isList: true,
    options: WATCHABLE_QUERY_OPTIONS,
    load: createViewLoader(
      (client) => client.peers(),
      async () => (await import('./peers-view.ts')).peersRendering,
    ),
  },
  {
    name: 'peers forget',
    summary: 'Stop waiting for a node that was removed',
    about:
      'Tasks wait for a node that is down if only that node has what they need, and the check `mindmesh` does not accept fixed rules after a node has had a model. This command ends both, and the warning of `status` that the node or its cluster is absent. On the issuer, it dismisses the warning of a refused join. It also works for a running node whose model you removed. A forgotten node counts again when it restarts. To lock a node out, use `mindmesh org revoke`.',
    operands: [{ name: 'peer', help: 'node name or peer id', required: true }],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'peers',
    load: createViewLoader(
      (client, args, terminal) =>
        client.forgetNode({ node: getString(args, 'peer') ?? '', ...resolveActor(args, terminal) }),
      async () => (await import('./peers-view.ts')).forgottenRendering,
    ),
  },
  {
    name: 'repositories',
    summary: 'List repositories with their pull requests and serious findings',
    about: 'A repository that is not polled appears after its first webhook.',
    isList: true,
    options: WATCHABLE_QUERY_OPTIONS,
    load: createViewLoader(
      (client) => client.repositories({ findings: 'true' }),
      async () => (await import('./repositories-view.ts')).repositoriesRendering,
    ),
  },
  {
    name: 'ping',
    summary: 'Measure the round-trip time to a peer',
    operands: [{ name: 'peer', help: 'node name or peer id', required: true }],
    options: [
      { name: 'count', short: 'c', type: 'number', value: 'N', help: 'number of pings', fallback: '1' },
      ...QUERY_OPTIONS,
    ],
    listedBy: 'peers',
    load: () => import('./ping.ts'),
  },
  {
    name: 'mcp',
    summary: 'Run an MCP server for reviews, queries and scheduled tasks',
    about:
      'Serves the Model Context Protocol on standard input and output, for the agent that starts it. The `review` tool requires no daemon, and neither does the `diagnose` tool, which only --diagnose enables. Orchestrators also serve the other tools over HTTP at /mcp.',
    options: [
      { name: 'diagnose', type: 'switch', help: 'let the agent read the leads of the cluster in your kubeconfig' },
      ...CONNECT_OPTIONS.map((option) => ({ ...option, help: `${option.help}; requires --diagnose` })),
      ...DAEMON_OPTIONS,
    ],
    load: () => import('./mcp.ts'),
  },
];
