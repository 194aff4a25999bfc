import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest, type PeerId } from '#protocols/ids.ts';
import { type BorderOffer, digestSharedEvent } from '#protocols/orgs/border.ts';
import { lentEventId, toApprovedEventId } from '#protocols/orgs/lent-work.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { priorityRank } from '../policy/priority.ts';

export interface OfferAcceptance {
  /** The org that asked, from its credential. */
  readonly from: string;
  /** Its node that asked. */
  readonly peer: PeerId;
  /** This org. */
  readonly org: string;
  /** Rule of the policy. */
  readonly rule: string;
  readonly needsApproval: boolean;
  readonly runs?: boolean;
}

/**
 * Converts an accepted offer into a local event. It has no repository, is untrusted, names its own general, and has
 * the maximum hop count. So generals of any version read no code for it and cause no effects.
 */
export function toLentEvent(
  offer: BorderOffer,
  { from, peer, org, rule, needsApproval, runs }: OfferAcceptance,
): MeshEvent {
  const { task, general, event, proof } = offer;
  // The other org's priority never outranks our own work.
  const isUrgent = priorityRank(offer.priority) < priorityRank('normal');
  const priority = isUrgent ? 'normal' : offer.priority;
  const id = lentEventId(from, task);
  const generals = [needsApproval ? APPROVAL_GENERAL : general];
  return {
    specversion: '1.0',
    id,
    source: `urn:mindmesh:org:${from}`,
    type: event.type,
    subject: `org/${from}/${event.subject}`,
    time: event.time,
    datacontenttype: 'application/json',
    kind: event.kind,
    org,
    repository: '',
    // No account has such a name.
    actor: `org/${from}`,
    actortype: 'organization',
    authorassociation: 'NONE',
    hops: MAX_HOPS,
    correlationid: id,
    severity: event.severity,
    data: {
      ...event.data,
      asked: { generals, priority },
      lentTo: {
        org: from,
        task,
        general,
        rule,
        event: digestSharedEvent(event),
        peer,
        ...(runs === true && { runs }),
        proof,
      },
    },
  };
}

/** Returns the event that follows once a person has approved one: its general gets the same text. */
export function toApprovedEvent(event: MeshEvent): MeshEvent {
  const { lentTo, asked, ...data } = event.data;
  const generals = lentTo === undefined ? [] : [lentTo.general];
  return {
    ...event,
    id: toApprovedEventId(event.id),
    causationid: event.id,
    data: { ...data, asked: { ...asked, generals }, ...(lentTo && { lentTo }) },
  };
}

export interface ApprovalQuestion {
  readonly name: string;
  readonly what: string;
  readonly textHash: string;
}

/** Returns the question to a person. The answer holds for exactly this text and this general. */
export function buildApprovalQuestion({ id, data: { lentTo } }: MeshEvent): ApprovalQuestion {
  const { org = '', general = '', event = '' } = lentTo ?? {};
  // Without a title, because the question stays in the log.
  const what = `${org} requests ${general} (details: \`mindmesh explain ${id}\`)`;
  return { name: 'lend', what, textHash: computeDigest([org, general, event]) };
}
