import * as z from 'zod';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration } from '#protocols/settings/values.ts';
import { DAY_MS } from '#protocols/time.ts';

/**
 * How long GitHub keeps deliveries.
 * https://docs.github.com/webhooks/testing-and-troubleshooting-webhooks/redelivering-webhooks
 */
const DELIVERY_RETENTION_MS = 3 * DAY_MS;

const hook = z.int().positive();
const repositoryHook = z.strictObject({
  repository: z.string().regex(/^[\w.-]+\/[\w.-]+$/, 'is not a repository like owner/name'),
  hook,
});
const orgHook = z.strictObject({ org: z.string().regex(/^[\w-]+$/, 'is not a valid organisation name'), hook });
const appHook = z.strictObject({ app: z.literal(true) });

/** A repository webhook, an organisation webhook, or the GitHub App's webhook. */
const hookSchema = z.union([repositoryHook, orgHook, appHook], {
  error: 'is not {repository: OWNER/NAME, hook: NUMBER}, {org: NAME, hook: NUMBER} or {app: true}',
});
export type SweepTarget = z.infer<typeof hookSchema>;

export const sweepSchema = z
  .strictObject({
    hooks: listOf(hookSchema)
      .optional()
      .describe(
        'Webhooks whose missed deliveries are recovered: {repository: OWNER/NAME, hook: NUMBER}, {org: NAME, hook: NUMBER} or {app: true}. GitHub never retries a delivery automatically, so this node requests the missing ones. NUMBER is in the URL of the webhook’s settings page. List the webhooks on every aggregator: only one sweeps at a time. Default: an aggregator with github.app sweeps the App’s webhook, back to the time of its first sweep. [] disables that.',
      ),
    every: duration('5m').describe(
      'Interval between sweeps. A shorter one finds missed deliveries sooner, but sends GitHub more requests.',
    ),
    horizon: duration('3d')
      .refine((ms) => ms <= DELIVERY_RETENTION_MS, 'is longer than the 3d for which GitHub keeps deliveries')
      .describe(
        'How far back the first sweep goes, at most node.retention. Use a shorter time to skip deliveries that a previous receiver of the same webhook missed.',
      ),
  })
  .prefault({});
