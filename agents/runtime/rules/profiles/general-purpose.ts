import type { MeshEvent } from '#protocols/events/event.ts';
import { shortTypeOf } from '#roles/policy/forges/forges.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';

/** Reports every signal with its base severity, and adds the facts of events that have no form of their own. */
export const GENERAL_PURPOSE: RuleProfile = {
  view: 'Overall',
  weights: 'everything',
  blindSpot: 'the impact on the people concerned',
  judge,
};

/** Changes of permissions, visibility and ownership, which are easily overlooked. */
const NOTABLE_EVENT =
  /^(?:member|membership|organization|org_block|team|team_add|repository|public|branch_protection|installation|deploy_key|meta|secret)/;
const MAX_FACTS = 8;

function judge({ event, topic }: EventSignals): Judgement {
  const facts = Object.entries(event.data.facts ?? {}).slice(0, MAX_FACTS);
  const factList = facts.map(([name, value]) => `${name} ${maskSecrets(String(value)).slice(0, 80)}`).join(', ');
  const notable = topic === 'other' && NOTABLE_EVENT.test(shortTypeOf(event));
  return {
    headline: `${formatHeadline(event)}${factList === '' ? '' : ` Known facts: ${factList}.`}`,
    ...(notable && {
      findings: [
        {
          severity: 'low',
          title: 'Permissions, visibility or settings may have changed',
          detail: `The event is ${event.type}.`,
        },
      ],
      recommendations: ['Check that an owner intended this change.'],
    }),
  };
}

function formatHeadline({ type, data }: MeshEvent): string {
  return `The event has the type ${type}${data.action === undefined ? '' : `, action ${data.action}`}.`;
}
