import * as z from 'zod';
import { QuotaStateSchema } from '../orgs/border.ts';
import type { Endpoints } from './endpoint.ts';
import { DaySchema } from './usage.ts';

/** Tasks in one direction, with what they cost the org that did them. */
const PartnerWorkSchema = z.object({ tasks: z.int(), open: z.int(), tokens: z.int(), usd: z.number() });
export type PartnerWork = z.infer<typeof PartnerWorkSchema>;

const DirectionSchema = PartnerWorkSchema.extend({
  /** Limits and use of the current UTC day. Absent: nothing is accepted, or the partner does not report it. */
  quota: QuotaStateSchema.optional(),
  /** Why the quota blocks all tasks. */
  quotaProblem: z.string().optional(),
});

const PartnerLineSchema = z.object({
  name: z.string(),
  /** With this node, or with another orchestrator of this org. */
  connected: z.boolean(),
  /** Why it is not connected, and what to do. */
  problem: z.string().optional(),
  fix: z.string().optional(),
  /** What this org did for the partner. */
  lent: DirectionSchema,
  /** What the partner did for this org. */
  borrowed: DirectionSchema,
});
export type PartnerLine = z.infer<typeof PartnerLineSchema>;

const PartnersViewSchema = z.object({
  since: DaySchema,
  partners: z.array(PartnerLineSchema),
  /** Set if there were too many events to count: wall-clock milliseconds of the oldest one that counts. */
  countedFrom: z.int().optional(),
});
export type PartnersView = z.infer<typeof PartnersViewSchema>;

export const PARTNER_ENDPOINTS = {
  /** @throws MeshError `not-allowed` on a node without the role orchestrator */
  partners: {
    method: 'GET',
    path: '/v1/partners',
    summary: 'Each partner organisation with its connection, its quotas, and the tasks exchanged with it',
    access: 'viewer',
    /** `since` is a UTC day. Default: the last seven days, today included. */
    request: z.object({ since: DaySchema.optional() }),
    response: PartnersViewSchema,
  },
} as const satisfies Endpoints;
