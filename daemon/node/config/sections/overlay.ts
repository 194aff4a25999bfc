import * as z from 'zod';
import { ROLES } from '#protocols/names.ts';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asList, asPath, asText, webUrl } from '../values.ts';

const TAG = /^tag:[a-zA-Z][a-zA-Z0-9-]*$/;

const schema = z
  .strictObject({
    tailscaled: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Path of the local tailscaled socket, usually /var/run/tailscale/tailscaled.sock. Enables peer discovery among the machines of the tailnet.',
      ),
    headscale: webUrl
      .optional()
      .describe(
        'URL of a Headscale server that is queried for machines if this node cannot reach tailscaled. Requires Headscale 0.28 or later.',
      ),
    apiKey: SecretRefSchema.optional().describe('API key of the Headscale server: `headscale apikeys create`.'),
    tags: listOf(z.string().regex(TAG, 'is not a tag like tag:mindmesh-general'))
      .default(ROLES.map((role) => `tag:mindmesh-${role}`))
      .describe(
        'This node connects to machines with one of these tags, on `mesh.port`. A machine with an org tag, like tag:org-acme, is contacted only by nodes of that org, and by partners on `border.port` if it is also tagged tag:mindmesh-orchestrator.',
      )
      .register(RESTRICTIONS),
  })
  .prefault({});

export const overlaySection = {
  name: 'overlay',
  about:
    'How nodes find each other on a Tailscale or Headscale network, without a peer list. Requires `mesh.secret`: being on the network does not grant access to the mesh.',
  schema,
  variables: [
    { name: 'MINDMESH_TAILSCALED', key: 'overlay.tailscaled', parse: asPath },
    { name: 'MINDMESH_HEADSCALE_URL', key: 'overlay.headscale', parse: asText },
    { name: 'MINDMESH_HEADSCALE_API_KEY', key: 'overlay.apiKey', parse: secretFromEnv('MINDMESH_HEADSCALE_API_KEY') },
    { name: 'MINDMESH_HEADSCALE_API_KEY_FILE', key: 'overlay.apiKey', parse: secretFile },
    { name: 'MINDMESH_OVERLAY_TAGS', key: 'overlay.tags', parse: asList, help: 'Separated by commas.' },
  ],
  flags: [],
} as const satisfies Section;
