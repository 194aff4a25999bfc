/** The type of a campaign's own event. */
export const CAMPAIGN_TYPE = 'dev.mindmesh.campaign';

/** The `rule` of the decision about a campaign's own event. */
export const CAMPAIGN_RULE = 'campaign';

/** A repository that is skipped still gets its event, without a task. The `rule` of its decision says why. */
export const CAMPAIGN_SKIPS = {
  'campaign-overlap': 'an earlier run had not finished this repository yet',
  'campaign-withdrawn': 'the automation was removed, or no longer lists this repository',
  'campaign-expired': 'the run did not reach this repository within half of node.retention',
} as const;
export type CampaignSkip = keyof typeof CAMPAIGN_SKIPS;
