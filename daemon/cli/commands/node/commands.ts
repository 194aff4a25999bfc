import { ACCESS_ROLES } from '../../../../protocols/api/access.ts';
import { KINDS, SEVERITIES, TRUST_LEVELS } from '../../../../protocols/event-words.ts';
import type { Command } from '../../command.ts';
import { ASKS_DAEMON, CONFIG_FILE, DAEMON, WATCHES_DAEMON } from '../options.ts';
import { view } from '../view-command.ts';

/** Start nodes and look at the mesh. */
export const NODE_COMMANDS: readonly Command[] = [
  {
    name: 'run',
    summary: 'run one node until it is stopped',
    about:
      'Every configuration key has a default; `mindmesh config view` shows the values. ctrl-C drains the node, a second ctrl-C ends it at once.',
    options: [CONFIG_FILE],
    takesConfig: true,
    examples: [
      ['mindmesh run --config /etc/mindmesh/mindmesh.yaml', 'a node with its own configuration file'],
      ['mindmesh run --role general --general security', 'a node with one general and the defaults'],
    ],
    load: () => import('./run.ts'),
  },
  {
    name: 'dev',
    summary: 'run a small mesh on this machine, with a sample event',
    options: [
      { name: 'headless', type: 'switch', help: 'print no progress' },
      { name: 'no-sample', type: 'switch', help: 'send no sample event' },
      { name: 'keep', type: 'switch', help: 'keep the data after the end' },
      {
        name: 'ports',
        type: 'text',
        choices: ['auto', 'default'],
        help: 'auto: any free ports',
        fallback: 'default',
      },
      {
        name: 'orgs',
        type: 'text',
        choices: ['1', '2'],
        help: 'organisations; of two, one works for the other',
        fallback: '1',
      },
      { name: 'json', type: 'switch', help: 'print one line of JSON when the mesh is ready, for scripts' },
      { name: 'data-dir', type: 'text', value: 'DIR', help: 'directory that keeps the state between starts' },
      {
        name: 'config',
        type: 'text',
        value: 'FILE',
        help: 'configuration with models, routes and a token to read GitHub',
      },
    ],
    load: () => import('./dev.ts'),
  },
  {
    name: 'status',
    summary: 'show the state of the node, and the problems of the whole organisation with their fixes',
    options: [{ name: 'check', type: 'switch', help: 'exit with 1 if any node has a problem' }, ...WATCHES_DAEMON],
    load: () => import('./status.ts'),
  },
  {
    name: 'ui',
    summary: 'open the dashboard in a browser, signed in',
    about: 'Prints a link that works once. From another machine, first forward port 3000 of the node.',
    options: [
      { name: 'role', type: 'text', choices: ACCESS_ROLES, help: 'rights of the browser', fallback: 'your own' },
      { name: 'no-open', type: 'switch', help: 'only print the link' },
      ...DAEMON,
    ],
    load: () => import('./ui.ts'),
  },
  {
    name: 'mcp',
    summary: 'give an agent the tools to ask the mesh and to schedule tasks',
    about:
      'Speaks the Model Context Protocol on standard input and output, for the program that starts it. Orchestrators speak it over HTTP, at /mcp.',
    options: DAEMON,
    load: () => import('./mcp.ts'),
  },
  {
    name: 'doctor',
    summary: 'try everything that the node depends on, and say how to repair it',
    about:
      'Peers, clock, credential, policy, disk, and what is configured: overlay network, Kubernetes, models, GitHub. Ends with 1 if something is broken.',
    options: ASKS_DAEMON,
    load: () => import('./doctor.ts'),
  },
  {
    name: 'peers',
    summary: 'list the nodes of the mesh as this node sees them',
    options: WATCHES_DAEMON,
    load: view(
      (client) => client.peers(),
      async () => (await import('../../views/peers.ts')).peersRendering,
    ),
  },
  {
    name: 'ping',
    summary: 'measure the round trip to a node over the mesh',
    operands: [{ name: 'peer', help: 'name or peer id of the node', required: true }],
    options: [
      { name: 'count', short: 'c', type: 'number', value: 'N', help: 'number of pings', fallback: '1' },
      ...ASKS_DAEMON,
    ],
    listedBy: 'peers',
    load: () => import('./ping.ts'),
  },
  {
    name: 'routes',
    summary: 'list the routing rules: which generals get which events',
    options: WATCHES_DAEMON,
    load: view(
      (client) => client.routes(),
      async () => (await import('../../views/routes.ts')).routesRendering,
    ),
  },
  {
    name: 'routes test',
    summary: 'show where an event would go, and why; nothing is sent',
    operands: [{ name: 'event', help: 'id of an existing event, or its beginning or end' }],
    options: [
      { name: 'kind', type: 'text', choices: KINDS, value: 'KIND', help: 'kind of the event' },
      { name: 'repository', type: 'text', value: 'OWNER/NAME', help: 'repository of the event' },
      { name: 'label', type: 'list', value: 'LABEL', help: 'label of the pull request or issue' },
      { name: 'branch', type: 'text', value: 'BRANCH', help: 'branch of the event', fallback: 'main' },
      { name: 'trust', type: 'text', choices: TRUST_LEVELS, help: 'trust level of the actor', fallback: 'member' },
      { name: 'severity', type: 'text', choices: SEVERITIES, help: 'severity of the alert' },
      {
        name: 'payload',
        type: 'text',
        value: 'FILE',
        help: 'file with a GitHub payload; --github-event names its event',
      },
      { name: 'github-event', type: 'text', value: 'NAME', help: 'GitHub event of the payload, e.g. pull_request' },
      ...ASKS_DAEMON,
    ],
    examples: [['mindmesh routes test --kind pr_created --repository acme/api', 'a pull request that may be opened']],
    listedBy: 'events',
    load: () => import('./routes-test.ts'),
  },
];
