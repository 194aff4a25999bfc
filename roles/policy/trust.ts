import type { Association, MeshEvent, Trust } from '../../protocols/event.ts';
import { requiresWriteAccess } from './forges/forges.ts';

/**
 * Returns how far the repository's org trusts the person who caused an event (T6). A missing or unknown association
 * counts as a stranger's: even a past contributor may write anything into a comment.
 */
export function getTrustLevel({ authorassociation, actortype, type = '' }: Actor): Trust {
  if (actortype === 'bot') return 'bot';
  // The payloads of such events do not name the association.
  if (authorassociation === 'UNKNOWN' && requiresWriteAccess({ type })) return 'collaborator';
  return TRUST_BY_ASSOCIATION[authorassociation];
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
