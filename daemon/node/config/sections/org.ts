import * as z from 'zod';
import { CREDENTIAL_ROLES, KeyIdSchema } from '#protocols/orgs/credential.ts';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import type { ParseText, Section } from '../section.ts';
import { asList, asPath, asText, webUrl } from '../values.ts';

const schema = z
  .strictObject({
    policyFile: z
      .string()
      .min(1)
      .default('orgs.yaml')
      .describe(
        'Policy file: lists other organisations, what is shared with them and what they may request. Without this file, nothing is shared and nothing accepted. A change applies without a restart.',
      ),
    dir: z
      .string()
      .min(1)
      .default('org')
      .describe(
        'Directory with the credential of this node (`credential.json`), which `mindmesh join` writes and the node renews, and with the revocation lists of the org (`revoked-*.json`). Changes are read within a minute. Relative to node.dataDir.',
      ),
    issuerFile: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Issuing key of the org, created by `mindmesh org init`. A node that has one issues credentials to the others. Relative to node.dataDir; default: `issuer.json` in org.dir.',
      ),
    keys: listOf(KeyIdSchema)
      .default([])
      .describe(
        "Public root keys of this node's org, as `mindmesh org init` prints them. Default: those that came with the credential.",
      ),
    issuerUrl: webUrl
      .optional()
      .describe(
        'URL of an issuer in the same Kubernetes cluster, e.g. http://mindos-orchestrator.ops:8090/enrol. A Pod exchanges its service account token for a credential there. Requires org.keys and mesh.secret (docs/kubernetes.md).',
      ),
    requireCredentials: z
      .boolean()
      .optional()
      .describe(
        'On an issuer: require credentials in the whole org as soon as every node has one. Default: yes if a node has joined by invite, or if mesh.expose is set. To prevent that, set `false` on every issuer. A requirement that is in effect persists, whatever this setting is (docs/credentials.md).',
      ),
    pods: listOf(
      z.strictObject({
        serviceAccount: z
          .string()
          .regex(/^[a-z0-9.-]+\/[a-z0-9.-]+$/, 'is not a service account like agents/mindmesh')
          .describe('NAMESPACE/NAME of the service account.'),
        roles: listOf(z.enum(CREDENTIAL_ROLES)).describe('Roles granted to its Pods.'),
        generals: listOf(z.string())
          .default(['*'])
          .describe('Generals whose results are accepted; `*` for all.')
          .register(RESTRICTIONS),
      }),
    )
      .default([])
      .describe('On an issuer in Kubernetes: service accounts of its cluster whose Pods get a credential.'),
  })
  .prefault({});

/** `NAMESPACE/NAME=ROLE+ROLE`, separated by commas. */
const asPods: ParseText = (text) =>
  text.split(',').map((pod) => {
    const [serviceAccount, roles = ''] = pod.trim().split('=');
    return { serviceAccount, roles: roles.split('+') };
  });

export const orgSection = {
  name: 'org',
  about:
    'Credentials of nodes, and the policy for other organisations. You need these settings only to add nodes by invite, or to work with other organisations.',
  schema,
  variables: [
    { name: 'MINDMESH_ORG_DIR', key: 'org.dir', parse: asPath, help: 'Relative to the working directory.' },
    { name: 'MINDMESH_ISSUER_FILE', key: 'org.issuerFile', parse: asPath, help: 'Relative to the working directory.' },
    { name: 'MINDMESH_ISSUER_URL', key: 'org.issuerUrl', parse: asText },
    { name: 'MINDMESH_ORG_KEYS', key: 'org.keys', parse: asList, help: 'Separated by commas.' },
    {
      name: 'MINDMESH_ORG_PODS',
      key: 'org.pods',
      parse: asPods,
      help: 'For example `agents/mindmesh=general,ops/mindmesh=aggregator+orchestrator`.',
    },
  ],
  flags: [],
} as const satisfies Section;
