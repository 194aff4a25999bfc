import * as z from 'zod';
import { ROLES } from '#protocols/names.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration, slug } from '#protocols/settings/values.ts';
import type { Section } from '../section.ts';
import { asList, asPath, asText, size } from '../values.ts';

export const DEFAULT_DATA_DIR = '.mindmesh';

const schema = z
  .strictObject({
    name: z
      .string()
      .regex(
        /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/,
        'is not a valid node name: use at most 63 letters, digits, dots, underscores and hyphens',
      )
      .optional()
      .describe('Display name of this node. Default: the host name.'),
    org: slug('org')
      .default('local')
      .describe('Organisation that this node belongs to. Must be the same on all nodes of one organisation.'),
    cluster: slug('cluster')
      .default('local')
      .describe(
        'Cluster that this node runs in. A route with the strategy `broadcast` runs its general once in each cluster.',
      ),
    region: slug('region')
      .default('local')
      .describe(
        'Region of the cluster, e.g. eu-west. Routing can prefer nodes in the orchestrator’s region (`routing.nearFirst`).',
      ),
    roles: listOf(z.enum(ROLES))
      .refine(
        (roles) => roles.length > 0 && new Set(roles).size === roles.length,
        'must list at least one role, without duplicates',
      )
      .default([...ROLES])
      .describe('`aggregator` receives webhooks, `orchestrator` assigns tasks to nodes, `general` runs the tasks.'),
    dataDir: z
      .string()
      .min(1)
      .default(DEFAULT_DATA_DIR)
      .describe('Directory for the node’s state, created if missing. Relative to the configuration file.'),
    keyFile: z
      .string()
      .min(1)
      .default('node.key')
      .describe('Private key that identifies the node. Created at the first start. Relative to node.dataDir.'),
    socket: z
      .string()
      .min(1)
      .default('mindmesh.sock')
      .describe(
        'Unix socket for the command line, mode 0600. Relative to node.dataDir; at most 100 bytes as an absolute path.',
      ),
    awaitRestore: z
      .boolean()
      .default(false)
      .describe('A node without data does not start until `mindmesh restore` has filled node.dataDir.'),
    ballast: size('64MiB').describe(
      'Size of a file that reserves disk space. It is deleted when the disk is full, so that accepted work can finish and the node can start again. 0 reserves none.',
    ),
    retention: duration('7d').describe(
      'How long an event is kept after its tasks have ended. Duplicates of the event are recognised for the same time. The state of an open pull request or a firing alert is kept for longer. Must not be shorter than routing.deadline and routing.waitingDeadline.',
    ),
    generalsDir: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Directory with a `NAME.md` file or a subdirectory for each custom general and each built-in general that you change (docs/generals.md). Relative to the configuration file.',
      ),
    environment: z
      .string()
      .default('production')
      .describe('Shown in `mindmesh status`, and read by libraries as NODE_ENV.'),
    demo: z
      .boolean()
      .default(false)
      .describe(
        'Marks a node of the demo or a tutorial, which serves no real repository. The node does not warn that it has no model, GitHub credential, effects or check for missed webhooks, and it investigates the sample alert in the sample cluster. `mindmesh dev` sets this.',
      ),
  })
  .prefault({});

export const nodeSection = {
  name: 'node',
  about: 'Identity and location of this node.',
  schema,
  variables: [
    { name: 'MINDMESH_NAME', key: 'node.name', parse: asText },
    { name: 'MINDMESH_ORG', key: 'node.org', parse: asText },
    { name: 'MINDMESH_CLUSTER', key: 'node.cluster', parse: asText },
    { name: 'MINDMESH_REGION', key: 'node.region', parse: asText },
    { name: 'MINDMESH_ROLES', key: 'node.roles', parse: asList, help: 'Separated by commas.' },
    { name: 'MINDMESH_DATA_DIR', key: 'node.dataDir', parse: asPath, help: 'Relative to the working directory.' },
    { name: 'MINDMESH_KEY_FILE', key: 'node.keyFile', parse: asPath, help: 'Relative to the working directory.' },
    {
      name: 'MINDMESH_SOCKET',
      key: 'node.socket',
      parse: asPath,
      help: 'Relative to the working directory. Commands also look for the daemon there.',
    },
    {
      name: 'MINDMESH_GENERALS_DIR',
      key: 'node.generalsDir',
      parse: asPath,
      help: 'Relative to the working directory.',
    },
    { name: 'NODE_ENV', key: 'node.environment', parse: asText },
  ],
  flags: [
    { name: 'name', key: 'node.name', parse: asText, value: 'NAME', help: 'name of this node' },
    { name: 'org', key: 'node.org', parse: asText, value: 'ORG', help: 'organisation of this node' },
    { name: 'cluster', key: 'node.cluster', parse: asText, value: 'NAME', help: 'cluster that this node runs in' },
    { name: 'region', key: 'node.region', parse: asText, value: 'NAME', help: 'region of the cluster' },
    {
      name: 'role',
      key: 'node.roles',
      parse: asText,
      value: 'ROLE',
      help: 'aggregator, orchestrator or general',
      many: true,
    },
    { name: 'data-dir', key: 'node.dataDir', parse: asPath, value: 'DIR', help: 'directory for the node’s state' },
    { name: 'socket', key: 'node.socket', parse: asPath, value: 'PATH', help: 'unix socket for the command line' },
  ],
} as const satisfies Section;
