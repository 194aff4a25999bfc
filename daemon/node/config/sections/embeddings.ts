import * as z from 'zod';
import { duration } from '#protocols/settings/values.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asText, webUrl } from '../values.ts';

const schema = z
  .strictObject({
    enabled: z
      .enum(['off', 'on'])
      .default('off')
      .describe('`on` enables semantic code search, which sends the beginning of each file to the server.'),
    baseUrl: webUrl
      .optional()
      .describe(
        'Base URL of a server with `/embeddings`, including `/v1`. Default: the URL and key of `model`, if apiKey is not set either.',
      ),
    apiKey: SecretRefSchema.optional().describe('API key for `embeddings.baseUrl`. A local server may not need one.'),
    name: z.string().min(1).default('text-embedding-3-small').describe('Embedding model to request from the server.'),
    timeout: duration('30s').describe('Timeout of one request. After a timeout, search falls back to keywords.'),
  })
  .prefault({});

export const embeddingsSection = {
  name: 'embeddings',
  about:
    'Embedding model for semantic code search, in addition to keyword search (docs/generals.md). Its cost does not count towards any budget and is not in `mindmesh usage`.',
  schema,
  variables: [
    { name: 'EMBEDDINGS_API_KEY', key: 'embeddings.apiKey', parse: secretFromEnv('EMBEDDINGS_API_KEY') },
    { name: 'EMBEDDINGS_API_KEY_FILE', key: 'embeddings.apiKey', parse: secretFile },
    { name: 'EMBEDDINGS_BASE_URL', key: 'embeddings.baseUrl', parse: asText },
    { name: 'EMBEDDINGS_MODEL', key: 'embeddings.name', parse: asText },
  ],
  flags: [],
} as const satisfies Section;
