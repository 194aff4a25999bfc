import * as z from 'zod';
import { EventIdSchema, IdSchema } from '../ids.ts';
import { ProposalNoteSchema } from '../work/proposal.ts';
import { CampaignViewSchema } from './campaign.ts';
import { CostSchema } from './cost.ts';
import type { Endpoint } from './endpoint.ts';
import { RouteViewSchema } from './operator.ts';

const LastRunSchema = z.object({
  eventId: EventIdSchema,
  at: z.int(),
  subject: IdSchema,
  /** Display state. */
  state: z.string(),
  cost: CostSchema,
  campaign: CampaignViewSchema.optional(),
  /** Of a run that is no campaign. */
  proposal: ProposalNoteSchema.optional(),
});
export type LastRun = z.infer<typeof LastRunSchema>;

const AutomationLineSchema = z.object({
  general: z.string(),
  title: z.string(),
  /** `next`: wall-clock milliseconds. */
  schedule: z.object({ cron: z.string(), timeZone: z.string(), next: z.int().optional() }).optional(),
  /** The events that start it. */
  matches: z.array(RouteViewSchema.shape.match),
  /** The patterns of `when.repositories`. */
  repositories: z.array(z.string()).optional(),
  /** Only `mindmesh generals run` starts it. */
  isManual: z.boolean().optional(),
  /** The entry of `endpoints` that answers for it, in place of a model. */
  service: z.string().optional(),
  /** Absent if it is not among the recent events. */
  last: LastRunSchema.optional(),
  /** Number of its proposals that wait for approval, from all runs. */
  pendingProposals: z.int().optional(),
});
export type AutomationLine = z.infer<typeof AutomationLineSchema>;

export const AUTOMATIONS_ENDPOINT = {
  method: 'GET',
  path: '/v1/automations',
  summary: 'Markdown generals, each with its trigger and its last run',
  access: 'viewer',
  response: z.array(AutomationLineSchema),
  answerMs: 60_000,
} as const satisfies Endpoint;
