import { type BorderOffer, digestOfShared } from '../../protocols/border.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { digestOf, type PeerId } from '../../protocols/ids.ts';
import { approvedIdOf, lentEventId } from '../../protocols/lent-work.ts';
import { MAX_HOPS } from '../../protocols/marker.ts';
import { APPROVAL_GENERAL } from '../../protocols/reserved-names.ts';
import { priorityRank } from '../policy/priority.ts';

export interface Accepted {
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
 * Returns the event that an accepted offer becomes here. It belongs to no repository, comes from a stranger, names its
 * general itself, and is as far from a person as an event can be. So generals of any build read no code and write
 * nothing outside for it.
 */
export function lentEventOf(offer: BorderOffer, { from, peer, org, rule, needsApproval, runs }: Accepted): MeshEvent {
  const { task, general, event, proof } = offer;
  // The other org's urgency does not come before our own work.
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
    ...(event.severity !== undefined && { severity: event.severity }),
    data: {
      ...event.data,
      asked: { generals, priority },
      lentTo: {
        org: from,
        task,
        general,
        rule,
        event: digestOfShared(event),
        peer,
        ...(runs === true && { runs }),
        ...(proof && { proof }),
      },
    },
  };
}

/** Returns the event that follows once a person has approved one: its general gets the same text. */
export function approvedEventOf(event: MeshEvent): MeshEvent {
  const { lentTo, asked, ...data } = event.data;
  const generals = lentTo === undefined ? [] : [lentTo.general];
  return {
    ...event,
    id: approvedIdOf(event.id),
    causationid: event.id,
    data: { ...data, asked: { ...asked, generals }, ...(lentTo && { lentTo }) },
  };
}

export interface Question {
  readonly name: string;
  readonly what: string;
  readonly textHash: string;
}

/** Returns the question to a person. The answer holds for exactly this text and this general. */
export function questionOf({ id, data: { lentTo } }: MeshEvent): Question {
  const { org = '', general = '', event = '' } = lentTo ?? {};
  // Without a title, because the question stays in the log.
  const what = `${org} asks for ${general} (read it: \`mindmesh explain ${id}\`)`;
  return { name: 'lend', what, textHash: digestOf([org, general, event]) };
}
