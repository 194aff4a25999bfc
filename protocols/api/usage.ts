import * as z from 'zod';
import type { Endpoints } from './endpoint.ts';

/** Dimensions by which model tokens and cost can be grouped. */
export const USAGE_GROUPS = ['day', 'general', 'model', 'repository', 'pull-request', 'asker'] as const;
export type UsageGroup = (typeof USAGE_GROUPS)[number];

export const DaySchema = z.string().regex(/^\d{4}-\d{2}-\d{2}$/, 'expected a date such as 2026-11-21');

/** `since` is a UTC day. Default: the last thirty days, today included. */
const UsageQuerySchema = z.object({
  by: z.enum(USAGE_GROUPS).default('general'),
  since: DaySchema.optional(),
  repository: z.string().min(1).max(2_048).optional(),
});

export const UsageFiguresSchema = z.object({
  calls: z.int(),
  promptTokens: z.int(),
  completionTokens: z.int(),
  /** Billionths of a US dollar, so that sums are exact. */
  costNanoUsd: z.int(),
});

const UsageSumSchema = UsageFiguresSchema.extend({
  /** A model without a price was used, so `costNanoUsd` is a lower bound. */
  isUnpriced: z.boolean().optional(),
});
export type UsageFigures = z.infer<typeof UsageSumSchema>;

const UsageViewSchema = z.object({
  by: z.enum(USAGE_GROUPS),
  since: DaySchema,
  /** Days: newest first. Other groups: most expensive first, then by tokens. */
  lines: z.array(
    z.object({
      /**
       * Day, general, `provider/model`, repository, pull request like `acme/app#7`, or who asked a question; empty
       * for events without the last three. `(unknown)` is the asker of events that have expired.
       */
      name: z.string(),
      ...UsageSumSchema.shape,
    }),
  ),
  /** The same for every `by`. */
  total: UsageSumSchema,
});
export type UsageView = z.infer<typeof UsageViewSchema>;
export type UsageLine = UsageView['lines'][number];

export const USAGE_ENDPOINTS = {
  usage: {
    method: 'GET',
    path: '/v1/usage',
    summary: 'Model usage: calls, tokens and cost by day, general, model, repository, pull request or asker',
    access: 'viewer',
    request: UsageQuerySchema,
    response: UsageViewSchema,
  },
} as const satisfies Endpoints;
