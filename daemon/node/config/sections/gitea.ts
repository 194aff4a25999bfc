import * as z from 'zod';
import { SecretRefSchema } from '../secret.ts';
import type { Section } from '../section.ts';
import { webUrl } from '../values.ts';

const schema = z
  .strictObject({
    url: webUrl
      .optional()
      .describe(
        'Base URL of the server, which must be the same on every node. Its host is the prefix of repository names: git.example.com/acme/app.',
      ),
    token: SecretRefSchema.optional().describe('Access token of a dedicated account for mindmesh.'),
  })
  .prefault({});

export const giteaSection = {
  name: 'gitea',
  about: 'Access to a Gitea or Forgejo server, in addition to or instead of GitHub.',
  schema,
  // Gitea's own tools and its Actions set GITEA_TOKEN, which must not reconfigure a node.
  variables: [],
  flags: [],
} as const satisfies Section;
