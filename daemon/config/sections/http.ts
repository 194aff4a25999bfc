import * as z from 'zod';
import { AccessRoleSchema } from '../../../protocols/api/access.ts';
import { PORTS } from '../../../protocols/names.ts';
import type { Section } from '../section.ts';
import { asNumber, asText, host, port, portNumber } from '../values.ts';

const surface = (role: 'aggregator' | 'orchestrator' | 'general') =>
  z.strictObject({ port: port(PORTS[role]).describe(`HTTP port of the ${role}; 0 picks a free one.`) }).prefault({});

const schema = z
  .strictObject({
    host: host.default('0.0.0.0').describe('Address on which the HTTP servers of all roles listen.'),
    port: portNumber
      .exactOptional()
      .describe("Port of the node's only role without a port of its own. A role's own port takes precedence."),
    aggregator: surface('aggregator'),
    orchestrator: surface('orchestrator'),
    general: surface('general'),
    dashboard: z
      .strictObject({
        port: port(PORTS.dashboard).describe(
          'Further port of an orchestrator, for browsers; 0 picks a free one. If another program has it, the dashboard is still at the port of the orchestrator.',
        ),
        certFile: z
          .string()
          .min(1)
          .exactOptional()
          .describe('Certificate (PEM) with which this port speaks HTTPS. A new one is used within a minute.'),
        keyFile: z.string().min(1).exactOptional().describe('Private key (PEM) of the certificate.'),
        selfSigned: z
          .boolean()
          .default(false)
          .describe('Speak HTTPS with a certificate that the node makes itself. For development: browsers warn.'),
      })
      .prefault({}),
    auth: z
      .strictObject({
        tokenFile: z
          .string()
          .min(1)
          .default('token')
          .describe(
            'The first bearer token, which has all rights. Created at the first start, mode 0600. Relative to node.dataDir. People and programs get their own with `mindmesh token create`.',
          ),
        openLoopbackReads: z
          .boolean()
          .default(false)
          .describe('Answer reads from loopback without a token. `mindmesh dev` sets this.'),
        people: z
          .record(z.string().min(1), AccessRoleSchema)
          .default({})
          .describe(
            'People of the tailnet who need no token: login as in `tailscale whois` → role. They call this node directly, at its address or name on the tailnet. Requires `overlay.tailscaled`.',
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
    { name: 'general-port', key: 'http.general.port', parse: asNumber, value: 'PORT', help: 'port of the general' },
  ],
} as const satisfies Section;
