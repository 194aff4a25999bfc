import * as z from 'zod';
import { listOf, TYPE_HINTS } from '#protocols/settings/type-hints.ts';
import { duration, slug, tokenCount } from '#protocols/settings/values.ts';
import { ALLOWANCE } from '#protocols/work/allowance.ts';
import { SecretRefSchema } from '../secret.ts';
import { webUrl } from '../values.ts';
import { pricesSchema } from './model-catalog.ts';

/** Keys shared by the section `model` and the items of `model.providers`. */

export const PROVIDER_KEYS = {
  provider: z
    .enum(['openai', 'anthropic'])
    .default('openai')
    .describe(
      'Provider, which determines the default baseUrl. Any OpenAI-compatible server works with openai and a baseUrl.',
    ),
  baseUrl: webUrl.optional().describe("URL of the OpenAI-compatible server. Default: the provider's."),
  protocol: z
    .enum(['responses', 'chat', 'messages'])
    .optional()
    .describe(
      'API to use: responses, chat (chat completions) or messages. Default: responses for OpenAI and Azure OpenAI, messages for Anthropic and for URLs below /anthropic/v1, chat for any other baseUrl.',
    ),
  apiKey: SecretRefSchema.optional().describe('API key for the model provider. A local server may not need one.'),
  workspace: z
    .string()
    .regex(/^[\w-]+$/, 'must be the ID of a workspace, like wrkspc_01AbC')
    .optional()
    .describe('ID of the Anthropic workspace, for an API key that was created without one.'),
  timeout: duration('15m').describe(
    'Idle timeout while waiting for a response. Code generation gets ten times as long. Some servers send nothing while the model reasons.',
  ),
  requestsPerMinute: z
    .int()
    .positive()
    .optional()
    .describe('Rate limit of this node, in requests per minute; further requests are queued. Default: no limit.'),
};

export const MODEL_KEYS = {
  temperature: z
    .number()
    .min(0)
    .max(2)
    .optional()
    .describe('Sampling temperature: 0 gives the most repeatable answers, 2 the most varied. Default: the provider’s.'),
  maxTokens: tokenCount(z.int().positive())
    .optional()
    .describe(
      'Maximum tokens in one answer, reasoning included. Default: 2048, or 16384 for code, plus up to 30720 for models that may reason. It is raised after a truncated answer.',
    ),
  effort: z
    .enum(['low', 'medium', 'high'])
    .optional()
    .describe(
      'How long a reasoning model thinks before it answers; a higher effort is slower and costs more. Default: the provider’s default.',
    ),
  prices: pricesSchema.prefault({}),
};

const ModelSchema = z.strictObject({
  name: z.string().min(1).describe('The provider’s name for the model.'),
  ...MODEL_KEYS,
});

const ProviderSchema = z.strictObject({
  name: slug('provider').describe('Name of the provider in `model.classes`: `NAME/MODEL`.'),
  ...PROVIDER_KEYS,
  models: listOf(ModelSchema)
    .refine((models) => models.length > 0, 'must list at least one model')
    .describe('Models of this provider that may be used.'),
});

export const providersSchema = listOf(ProviderSchema)
  .default([])
  .describe(
    'Additional providers, besides the one configured in this section: {name, provider, baseUrl, apiKey, …, models}.',
  );

/** `NAME/MODEL`; the name of the model may contain slashes too. */
const chain = listOf(z.string().regex(/^[^/]+\/.+/, 'must be PROVIDER/MODEL, like openai/gpt-6-luna'));

export const classesSchema = z
  .strictObject({
    small: chain
      .optional()
      .describe(
        'Models for ordinary tasks, each as `PROVIDER/MODEL`. If one is unavailable, the next is used. Default: the model of this section, then the first of each provider.',
      ),
    large: chain
      .optional()
      .describe(
        'Models for large tasks, and for escalation when a small model has low confidence. Default: the same as small.',
      ),
    escalateBelow: z
      .number()
      .min(0)
      .max(1)
      .default(0.5)
      .describe(
        'Escalate to a large model if the confidence of a small one is below this value. 0 disables escalation.',
      ),
  })
  .prefault({});

const LimitSchema = z
  .strictObject({
    usd: z.number().nonnegative().optional(),
    tokens: tokenCount(z.int().nonnegative()).optional(),
  })
  .register(TYPE_HINTS, { takes: '{usd: NUMBER, tokens: NUMBER}, either or both' });

const limits = z
  .record(z.string().min(1), LimitSchema)
  .default({})
  .register(TYPE_HINTS, { takes: 'mapping of a name to {usd: NUMBER, tokens: NUMBER}' });

export const budgetsSchema = z
  .strictObject({
    day: LimitSchema.optional().describe('Spending limit for the whole organisation per UTC day. Default: none.'),
    month: LimitSchema.optional().describe(
      'Spending limit for the whole organisation per calendar month in UTC. Default: none.',
    ),
    perGeneral: LimitSchema.optional().describe('Spending limit for each general per day.'),
    generals: limits.describe('Spending limits for particular generals per day, instead of perGeneral.'),
    perRepository: LimitSchema.optional().describe('Spending limit for the events of each repository per day.'),
    repositories: limits.describe(
      'Spending limits for particular repositories, `owner/name` or a pattern, per day, instead of perRepository.',
    ),
    outsiders: LimitSchema.optional().describe(
      `Spending limit per day for all work that people without write access cause. One person may use ${ALLOWANCE.authorShare * 100}% of it. \`{}\` removes the limit. Default: ${ALLOWANCE.defaultLimit.tokens / 1e6} million tokens.`,
    ),
  })
  .prefault({});
