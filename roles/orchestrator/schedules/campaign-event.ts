import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { CAMPAIGN_TYPE } from '#protocols/display/campaign-rules.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { timestamp } from '#protocols/time.ts';
import type { Campaign } from '#protocols/work/campaign.ts';
import { MAX_CAMPAIGN_REPOSITORIES } from '#protocols/work/campaign.ts';
import { buildCronSubject } from '#protocols/work/cron.ts';
import { getTrustLevel } from '../../policy/trust.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { ConnectedList } from '../../replica/queries/connected-repositories.ts';
import { buildFirstDistribution } from '../routing/distribution.ts';

type CampaignStart = Pick<MeshEvent, 'id' | 'org' | 'actor'> & { readonly time: number };

/** All campaigns of a general have the subject of its schedule, also those that are started by hand. */
export function buildCampaignEvent(
  { manifest: { name, title }, clusters }: GeneralDefinition,
  { names, caveat }: ConnectedList,
  { time, ...start }: CampaignStart,
): MeshEvent & { readonly data: { readonly campaign: Campaign } } {
  const repositories = names.slice(0, MAX_CAMPAIGN_REPOSITORIES);
  const omitted = names.length - repositories.length || undefined;
  return {
    ...start,
    specversion: '1.0',
    source: `urn:mindmesh:route:${name}.md`,
    type: CAMPAIGN_TYPE,
    subject: buildCronSubject(`${name}.md`),
    time: new Date(time).toISOString(),
    datacontenttype: 'application/json',
    kind: 'other',
    repository: '',
    actortype: 'unknown',
    // The instructions are part of the org's own configuration.
    authorassociation: 'OWNER',
    hops: 0,
    correlationid: start.id,
    data: {
      campaign: { general: name, title, repositories, omitted, caveat, clusters: clusters?.slice() },
      facts: { title },
    },
  };
}

/** Writes an event that no general gets. Its end precedes it in the log, so no owner of any version routes it. */
export async function appendSettledEvent(
  event: MeshEvent,
  rule: string,
  { journal, runtime }: { readonly journal: Pick<Journal, 'append'>; readonly runtime: Pick<Runtime, 'wall'> },
): Promise<void> {
  const at = timestamp(runtime);
  const routing = { trust: getTrustLevel(event), rules: [rule], demands: [], repeated: [], priority: 'low' } as const;
  const placement = { slots: [], waiting: [] };
  // No record may come between the end and the event: retention drops them together.
  await Promise.all([
    journal.append({ type: 'settled', at, eventId: event.id, outcome: 'done' }),
    journal.append({ type: 'event', at, event }),
    journal.append(buildFirstDistribution({ event, routing, placement, number: 0, at, deadline: at })),
  ]);
}
