import * as z from 'zod';
import { duration, tokenCount } from '#protocols/settings/values.ts';
import { secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asNumber, asText, size } from '../values.ts';
import { catalogSchema } from './model-catalog.ts';
import { budgetsSchema, classesSchema, MODEL_KEYS, PROVIDER_KEYS, providersSchema } from './model-providers.ts';

const schema = z
  .strictObject({
    enabled: z
      .enum(['auto', 'off'])
      .default('auto')
      .describe(
        '`auto` uses a model if a key or a URL is set, otherwise the fixed rules. `off` always uses the fixed rules.',
      ),
    provider: PROVIDER_KEYS.provider,
    baseUrl: PROVIDER_KEYS.baseUrl,
    apiKey: PROVIDER_KEYS.apiKey,
    workspace: PROVIDER_KEYS.workspace,
    protocol: PROVIDER_KEYS.protocol,
    name: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Name of the model. Default: gpt-6-luna, with gpt-6.2-sol for large tasks. For Anthropic: claude-haiku-5-5, with claude-opus-5-5 for large tasks.',
      ),
    context: tokenCount(z.int().positive())
      .optional()
      .describe(
        'Context window of the model in tokens. Default: that in the model catalog, or what the server reports.',
      ),
    ...MODEL_KEYS,
    timeout: PROVIDER_KEYS.timeout,
    requestsPerMinute: PROVIDER_KEYS.requestsPerMinute,
    providers: providersSchema,
    catalog: catalogSchema,
    classes: classesSchema,
    budgets: budgetsSchema,
    cache: z
      .strictObject({
        enabled: z
          .boolean()
          .default(true)
          .describe(
            'Reuse the answer when the same model is asked exactly the same question. docs/models.md lists what is never cached.',
          ),
        maxAge: duration('24h').describe('How long an answer is reused.'),
        maxBytes: size('64MiB').describe('Space for answers in the store of the node; the oldest are evicted first.'),
      })
      .prefault({}),
  })
  .prefault({});

export const modelSection = {
  name: 'model',
  about:
    'The language models that generals use. Without one, generals fall back to the fixed rules and say so. For a single model, set `model.apiKey` or `model.baseUrl`, and optionally `model.name`. For several models and for budgets, see docs/models.md. The budgets of an orchestrator hold on every node.',
  schema,
  variables: [
    { name: 'OPENAI_API_KEY', key: 'model.apiKey', parse: secretFromEnv('OPENAI_API_KEY') },
    { name: 'OPENAI_API_KEY_FILE', key: 'model.apiKey', parse: secretFile },
    { name: 'AI_API_KEY', key: 'model.apiKey', parse: secretFromEnv('AI_API_KEY') },
    {
      name: 'ANTHROPIC_API_KEY',
      key: 'model.apiKey',
      parse: secretFromEnv('ANTHROPIC_API_KEY'),
      help: 'Only for the provider anthropic, if no other key is set: see docs/models.md.',
      isAnthropic: true,
    },
    {
      name: 'ANTHROPIC_WORKSPACE_ID',
      key: 'model.workspace',
      // Other programs may take values that the header does not.
      parse: (text) => /^wrkspc_\w+$/.exec(text)?.[0],
      help: 'Only for the provider anthropic, if the file names no workspace. Must start with `wrkspc_`.',
      isAnthropic: true,
    },
    { name: 'OPENAI_BASE_URL', key: 'model.baseUrl', parse: asText },
    { name: 'AI_MODEL_PROVIDER', key: 'model.provider', parse: asText },
    { name: 'AI_MODEL_NAME', key: 'model.name', parse: asText },
    { name: 'AI_TEMPERATURE', key: 'model.temperature', parse: asNumber },
    { name: 'AI_MAX_TOKENS', key: 'model.maxTokens', parse: asNumber },
    { name: 'AI_CONTEXT_TOKENS', key: 'model.context', parse: asNumber },
  ],
  flags: [
    { name: 'model', key: 'model.name', parse: asText, value: 'NAME', help: 'name of the model' },
    { name: 'model-url', key: 'model.baseUrl', parse: asText, value: 'URL', help: 'OpenAI-compatible server' },
  ],
} as const satisfies Section;
