import * as z from 'zod';
import { buildEventId, computeDigest, type EventId } from '../ids.ts';

/** One start of a general on many repositories. Its event has no task: each repository gets an event of its own. */
export const CampaignSchema = z.object({
  general: z.string(),
  /** Display name of the general. */
  title: z.string(),
  /** The connected repositories that matched at the start. */
  repositories: z.array(z.string()),
  /** Number of further ones, beyond the limit. */
  omitted: z.int().positive().optional(),
  /** A sentence that says why further repositories may be missing. */
  caveat: z.string().optional(),
  /** Of `where`. Absent: any cluster. */
  clusters: z.array(z.string()).optional(),
});
export type Campaign = z.infer<typeof CampaignSchema>;

export const MAX_CAMPAIGN_REPOSITORIES = 500;

/** The event of one repository. Its `causationid` is the campaign. No version gives this type cluster tools (T10). */
export const REPOSITORY_TASK_TYPE = 'dev.mindmesh.campaign.repository';

/** Joins the repository and the general in the subject of such an event. */
export const GENERALS_INFIX = '@generals/';

/** Every node derives the same id, so a repository has one event in a campaign (I2). */
export function buildRepositoryEventId(campaign: EventId, repository: string): EventId {
  return buildEventId('campaign', computeDigest([campaign, repository], 24));
}
