import * as z from 'zod';
import { SecretRefSchema } from '../secret.ts';
import type { Section } from '../section.ts';
import { webUrl } from '../values.ts';

const schema = z
  .strictObject({
    url: webUrl
      .optional()
      .describe(
        'Web address of the server, the same on every node. Its host begins the names of its repositories: git.example.com/acme/app.',
      ),
    token: SecretRefSchema.optional().describe('Access token of an account for the mesh alone.'),
  })
  .prefault({});

export const giteaSection = {
  name: 'gitea',
  about: 'Access to a Gitea or Forgejo server, beside GitHub or in its place.',
  schema,
  // Gitea's own tools and its Actions set GITEA_TOKEN, which must not reconfigure a node.
  variables: [],
  flags: [],
} as const satisfies Section;
