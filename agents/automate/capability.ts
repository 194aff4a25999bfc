import { CAMPAIGN_RULE } from '#protocols/display/campaign-rules.ts';
import type { Capability } from '#roles/orchestrator/capability.ts';
import { isBackgroundWork } from '#roles/replica/queries/background-work.ts';
import { CampaignStarter } from './campaigns/starter.ts';

/** Runs a team's own generals on many repositories, and keeps their proposals. */
export const AUTOMATE_CAPABILITY: Capability = {
  name: 'automate',
  advisers: ({ tables }) => [
    {
      adjustRouting: (routing, event) => {
        // Only the replay of a campaign is routed.
        if (event.data.campaign !== undefined) return { ...routing, rules: [CAMPAIGN_RULE], demands: [] };
        if (!isBackgroundWork(event, tables)) return routing;
        return { ...routing, priority: 'low', demands: routing.demands.map((each) => ({ ...each, priority: 'low' })) };
      },
    },
  ],
  followers: [CampaignStarter],
};
