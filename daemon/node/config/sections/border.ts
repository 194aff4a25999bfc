import * as z from 'zod';
import { BORDER_PORT } from '#protocols/orgs/border.ts';
import { listOrOff, RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import type { Section } from '../section.ts';
import { asNumber, asText, cidr, hostAndPort, listenHost, port } from '../values.ts';

const schema = z
  .strictObject({
    host: listenHost('Address on which to listen for other orgs.'),
    port: port(BORDER_PORT).describe('TCP port for other orgs; 0 picks a free one.'),
    announce: listOrOff(hostAndPort(BORDER_PORT))
      .default([])
      .describe(
        'Addresses that other orgs should put in their `orgs.yaml`, as NAME or NAME:PORT, if they reach this node through a load balancer or NAT.',
      ),
    networks: listOf(cidr)
      .optional()
      .describe('CIDR ranges from which other orgs may connect. Default: `mesh.networks`.')
      .register(RESTRICTIONS),
  })
  .prefault({});

export const borderSection = {
  name: 'border',
  about:
    'How orchestrators connect to other orgs. The port is open only while `orgs.yaml` names an org and this node has a credential.',
  schema,
  variables: [
    { name: 'MINDMESH_BORDER_HOST', key: 'border.host', parse: asText },
    { name: 'MINDMESH_BORDER_LISTEN_PORT', key: 'border.port', parse: asNumber },
  ],
  flags: [
    {
      name: 'border-port',
      key: 'border.port',
      parse: asNumber,
      value: 'PORT',
      help: 'TCP port for other orgs',
    },
  ],
} as const satisfies Section;
