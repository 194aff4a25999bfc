import * as z from 'zod';
import { EventIdSchema, IdSchema } from '../ids.ts';
import { CampaignSchema } from '../work/campaign.ts';
import { ProposalNoteSchema } from '../work/proposal.ts';
import { CostSchema } from './cost.ts';

/** In the order of the table: what needs a person comes first. */
export const CAMPAIGN_ROW_STATES = [
  'failed',
  'waiting-for-approval',
  'draft',
  'issue',
  'answered',
  'building',
  'running',
  'queued',
  'cancelled',
  'expired',
  'merged',
  'closed',
  'denied',
  'superseded',
  'paused',
  'skipped',
  'nothing-to-do',
] as const;

const CampaignRowSchema = z.object({
  repository: IdSchema,
  state: z.enum(CAMPAIGN_ROW_STATES),
  /** Absent until the repository's turn. */
  eventId: EventIdSchema.optional(),
  /** The reason or the answer, in one line. */
  detail: z.string().optional(),
  /** Of the pull request, or else of the issue. */
  url: z.string().optional(),
  proposal: ProposalNoteSchema.optional(),
  /** Of a draft: true unless all its tests passed. Absent if no test run is recorded. */
  isUntested: z.boolean().optional(),
  /** Set if the general proposed something, but did not finish its task, or if the draft omits protected files. */
  isPartial: z.boolean().optional(),
  /** Set while a person must make a change by hand. */
  needsPerson: z.boolean().optional(),
  /** Set while a person's edit of the brief waits for approval. `approvalCode` does not cover it. */
  isEdited: z.boolean().optional(),
  /** Set while a person has paused the build. */
  isPaused: z.boolean().optional(),
  /** Whether this campaign proposed, answered or failed here, rather than finding everything as it was. */
  isNew: z.boolean(),
  cost: CostSchema,
});
export type CampaignRow = z.infer<typeof CampaignRowSchema>;

export const CampaignViewSchema = CampaignSchema.omit({ repositories: true }).extend({
  /** incomplete: no task remains, but a repository failed, needs a person, was cancelled or omitted, or has expired. */
  state: z.enum(['running', 'waiting-for-approval', 'incomplete', 'done']),
  /** The most important first. */
  rows: z.array(CampaignRowSchema),
  cost: CostSchema,
  /** Digest of the briefs that wait for approval; absent if none does. */
  approvalCode: z.string().optional(),
});
export type CampaignView = z.infer<typeof CampaignViewSchema>;
