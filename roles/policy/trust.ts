import type { Association, MeshEvent, Trust } from '#protocols/events/event.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { isFromForge, requiresWriteAccess } from './forges/forges.ts';

/** The association that write permission stands for. GitHub does not reveal whether the author is also a member. */
export const WRITER_ASSOCIATION = 'COLLABORATOR';

/** Why a forge's response contains no permission. */
export const UNKNOWN_ACCOUNT = 'GitHub does not know the account, or hides the repository from this credential';

/**
 * What GitHub reports for a member whose membership is private, as it is by default. Omits `UNKNOWN`, because it
 * also marks commits that somebody else pushed to the author's fork.
 */
const PRIVATE_MEMBER_ASSOCIATIONS: readonly string[] = ['CONTRIBUTOR', 'FIRST_TIME_CONTRIBUTOR', 'FIRST_TIMER', 'NONE'];

/**
 * Returns how far the repository's org trusts the person who caused an event (T6). A missing or unknown association
 * counts as untrusted: even a past contributor may write anything into a comment.
 */
export function getTrustLevel({ authorassociation, actortype, type = '' }: Actor): Trust {
  if (actortype === 'bot') return 'bot';
  // The payloads of such events do not name the association.
  if (authorassociation === 'UNKNOWN' && requiresWriteAccess({ type })) return 'collaborator';
  return TRUST_BY_ASSOCIATION[authorassociation];
}

export function isTrustedAssociation(association: string): boolean {
  return ['OWNER', 'MEMBER', 'COLLABORATOR'].includes(association);
}

export function canWrite(permission: Permission | undefined): boolean {
  return permission === 'admin' || permission === 'write';
}

/** Whether only the repository permission shows if an author is trusted. On Gitea, the association derives from it. */
export function mayBePrivateMember({ repository, author, association }: Authorship): boolean {
  if (!PRIVATE_MEMBER_ASSOCIATIONS.includes(association)) return false;
  return repository !== '' && parseForgeHost(repository) === undefined && author !== '' && !author.endsWith('[bot]');
}

/**
 * Returns the login whose permission decides the trust of an event; undefined if the event itself does. It is the
 * author whom the association describes, not the actor: an external pull request stays untrusted when a member
 * labels it.
 */
export function findUnconfirmedAuthor(event: MeshEvent): string | undefined {
  const { repository, authorassociation: association, actortype, hops } = event;
  const author = getEventAuthor(event) ?? '';
  const isByPerson = actortype !== 'bot' && hops === 0;
  return isByPerson && mayBePrivateMember({ repository, author, association }) && isFromForge(event)
    ? author
    : undefined;
}

/** Returns the author of what an event is about. */
export function getEventAuthor({ data }: Pick<MeshEvent, 'data'>): string | undefined {
  return (data.comment ?? data.review ?? data.pullRequest ?? data.issue)?.author;
}

/**
 * Returns an event with the association that its recorded trust stands for. Offers, retries and replays copy the event,
 * so they keep that trust.
 */
export function withRecordedTrust(event: MeshEvent, trust: string | undefined): MeshEvent {
  const isRaised = trust === 'collaborator' && findUnconfirmedAuthor(event) !== undefined;
  return isRaised ? { ...event, authorassociation: WRITER_ASSOCIATION } : event;
}

interface Authorship {
  readonly repository: string;
  readonly author: string;
  readonly association: string;
}

type Actor = Pick<MeshEvent, 'authorassociation' | 'actortype'> & Partial<Pick<MeshEvent, 'type'>>;

const TRUST_BY_ASSOCIATION: Readonly<Record<Association, Trust>> = {
  OWNER: 'owner',
  MEMBER: 'member',
  COLLABORATOR: 'collaborator',
  CONTRIBUTOR: 'stranger',
  FIRST_TIME_CONTRIBUTOR: 'stranger',
  FIRST_TIMER: 'stranger',
  MANNEQUIN: 'stranger',
  NONE: 'stranger',
  UNKNOWN: 'stranger',
};
