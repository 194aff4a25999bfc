import * as z from 'zod';
import { TYPE_HINTS } from '#protocols/settings/type-hints.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { webUrl } from '../values.ts';

const appSchema = z.strictObject({
  id: z
    .union([z.int().positive(), z.string().min(1)], {
      error: 'is not a GitHub App id: use the App id or the client id',
    })
    .register(TYPE_HINTS, { takes: 'number or text' })
    .describe('App id or client id of the GitHub App.'),
  privateKey: SecretRefSchema.describe('Private key of the App, as downloaded from GitHub (PEM).'),
  installation: z
    .int()
    .positive()
    .optional()
    .describe(
      'Id of the installation to use. Default: the installation for the repository or organisation of each request.',
    ),
});

const schema = z
  .strictObject({
    baseUrl: webUrl
      .default('https://api.github.com')
      .describe('URL of the REST API. For GitHub Enterprise Server, use https://HOST/api/v3.'),
    token: SecretRefSchema.optional().describe('Token for the GitHub API. Ignored if an App is configured.'),
    app: appSchema.optional(),
    throttle: z
      .boolean()
      .default(true)
      .describe(
        'Throttle requests to the rates that github.com recommends: one write a second, 500 new comments an hour, a few hundred reads a minute. A GitHub Enterprise Server has no such limits unless an administrator configured them. Rate limits that GitHub reports are always respected.',
      ),
  })
  .prefault({});

export const githubSection = {
  name: 'github',
  about: 'Access to the GitHub API, with a token or as a GitHub App. Without either, the node only receives webhooks.',
  schema,
  variables: [
    { name: 'GITHUB_TOKEN', key: 'github.token', parse: secretFromEnv('GITHUB_TOKEN') },
    { name: 'GITHUB_TOKEN_FILE', key: 'github.token', parse: secretFile },
  ],
  flags: [],
} as const satisfies Section;
