import * as z from 'zod';
import { TokenRoleSchema } from '#protocols/api/access.ts';
import { PORTS } from '#protocols/names.ts';
import type { Section } from '../section.ts';
import { asNumber, asText, listenHost, port, portNumber } from '../values.ts';

const roleServerSchema = (role: 'aggregator' | 'orchestrator' | 'general', owner: string = `the ${role}`) =>
  z.strictObject({ port: port(PORTS[role]).describe(`HTTP port of ${owner}; 0 picks a free one.`) }).prefault({});

const schema = z
  .strictObject({
    host: listenHost('Address on which the HTTP servers of all roles listen.'),
    port: portNumber.optional().describe('Fallback port, used if exactly one role of the node has no port configured.'),
    aggregator: roleServerSchema('aggregator'),
    orchestrator: roleServerSchema('orchestrator'),
    general: roleServerSchema('general', 'a node that runs generals'),
    dashboard: z
      .strictObject({
        port: port(PORTS.dashboard).describe(
          'Dashboard port of an orchestrator; 0 picks a free one. If the port is in use, the dashboard stays available on the API port.',
        ),
        certFile: z
          .string()
          .min(1)
          .optional()
          .describe('Certificate (PEM) for HTTPS on this port. Changes are reloaded within a minute.'),
        keyFile: z.string().min(1).optional().describe('Private key (PEM) of the certificate.'),
        selfSigned: z
          .boolean()
          .default(false)
          .describe('Serve HTTPS with a self-signed certificate. For development: browsers warn.'),
      })
      .prefault({}),
    auth: z
      .strictObject({
        tokenFile: z
          .string()
          .min(1)
          .default('token')
          .describe(
            'File with the initial bearer token, which has all permissions. Created at the first start, mode 0600. Relative to node.dataDir. Create tokens for people and programs with `mindmesh token create`.',
          ),
        openLoopbackReads: z
          .boolean()
          .default(false)
          .describe('Allow read requests from loopback without a token. `mindmesh dev` sets this.'),
        people: z
          .record(z.string().min(1), TokenRoleSchema)
          .default({})
          .describe(
            'Tailnet users who need no token, as a mapping from login (see `tailscale whois`) to role. They must connect directly to this node’s tailnet address or name. Requires `overlay.tailscaled`.',
          ),
      })
      .prefault({}),
  })
  .prefault({});

export const httpSection = {
  name: 'http',
  about: 'The HTTP servers, one per role of the node.',
  schema,
  variables: [
    { name: 'SERVER_HOST', key: 'http.host', parse: asText },
    { name: 'SERVER_PORT', key: 'http.port', parse: asNumber },
    { name: 'GITLENS_AGGREGATOR_PORT', key: 'http.aggregator.port', parse: asNumber },
    { name: 'MINDOS_PORT', key: 'http.orchestrator.port', parse: asNumber },
    { name: 'MINDMESH_DASHBOARD_LISTEN_PORT', key: 'http.dashboard.port', parse: asNumber },
    { name: 'MINDMESH_GENERAL_LISTEN_PORT', key: 'http.general.port', parse: asNumber },
    { name: 'MINDMESH_TOKEN_FILE', key: 'http.auth.tokenFile', parse: asText, help: 'Relative to node.dataDir.' },
  ],
  flags: [
    { name: 'host', key: 'http.host', parse: asText, value: 'HOST', help: 'address of the HTTP servers' },
    {
      name: 'aggregator-port',
      key: 'http.aggregator.port',
      parse: asNumber,
      value: 'PORT',
      help: 'port of the aggregator',
    },
    {
      name: 'orchestrator-port',
      key: 'http.orchestrator.port',
      parse: asNumber,
      value: 'PORT',
      help: 'port of the orchestrator',
    },
    {
      name: 'dashboard-port',
      key: 'http.dashboard.port',
      parse: asNumber,
      value: 'PORT',
      help: 'port of the dashboard',
    },
    {
      name: 'general-port',
      key: 'http.general.port',
      parse: asNumber,
      value: 'PORT',
      help: 'port of a node that runs generals',
    },
  ],
} as const satisfies Section;
