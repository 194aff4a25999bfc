import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';
import { CampaignSchema, MAX_CAMPAIGN_REPOSITORIES } from '../work/campaign.ts';
import type { Endpoint } from './endpoint.ts';

const RunGeneralRequestSchema = z.object({
  general: z.string().min(1).max(100),
  repositories: z
    .array(z.string().min(1).max(200))
    .max(MAX_CAMPAIGN_REPOSITORIES)
    .default([])
    .describe('Names or patterns that narrow `when.repositories`.'),
  by: z.string().min(1).max(100).optional(),
});
export type RunGeneralRequest = z.infer<typeof RunGeneralRequestSchema>;

/** A schedule that is about clusters has only `eventId` and `general`. */
const StartedGeneralSchema = CampaignSchema.pick({ repositories: true, omitted: true, caveat: true })
  .partial()
  .extend({
    eventId: EventIdSchema,
    general: z.string(),
    /** Those of `repositories` that get no task. */
    paused: z.array(z.string()).optional(),
  });
export type StartedGeneral = z.infer<typeof StartedGeneralSchema>;

/** @throws MeshError `not-found`, `usage` */
export const RUN_GENERAL_ENDPOINT = {
  method: 'POST',
  path: '/v1/generals/run',
  summary: 'Start a scheduled or manual general once',
  access: 'applier',
  request: RunGeneralRequestSchema,
  response: StartedGeneralSchema,
  speaker: 'by',
  answerMs: 60_000,
} as const satisfies Endpoint;
