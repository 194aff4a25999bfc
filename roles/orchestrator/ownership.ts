import type { PeerId } from '../../protocols/ids.ts';
import { isQuestionSubject } from '../../protocols/work/question.ts';
import { rendezvousOwner } from '../policy/rendezvous.ts';
import type { Member } from '../ports/mesh/roster.ts';

/**
 * Returns the nodes that may own subjects of an org (W1): its live orchestrators that are not draining. Nodes that have
 * not caught up yet count only if no other node is left.
 */
export function listOrchestrators(org: string, members: readonly Member[]): PeerId[] {
  const live = members.filter(
    ({ live, presence: { card, draining } }) =>
      live && !draining && card.org === org && card.roles.includes('orchestrator'),
  );
  const ready = live.filter(({ presence }) => presence.ready);
  return (ready.length > 0 ? ready : live).map(({ peer }) => peer).sort();
}

/** The nodes that may own subjects. */
export interface Owners {
  readonly all: readonly PeerId[];
  /** The owners that can read questions. compat: b05bbc6 cannot. */
  readonly ofQuestions: readonly PeerId[];
}

export function listOwners(org: string, members: readonly Member[]): Owners {
  const able = members.filter(({ presence }) => presence.card.knowsAsking === true);
  return { all: listOrchestrators(org, members), ofQuestions: listOrchestrators(org, able) };
}

export const NO_OWNERS: Owners = { all: [], ofQuestions: [] };

export function areSameOwners(a: Owners, b: Owners): boolean {
  return a.all.join() === b.all.join() && a.ofQuestions.join() === b.ofQuestions.join();
}

/** Returns the node that decides about a subject. All nodes with the same roster agree on it. */
export function findOwner(subject: string, { all, ofQuestions }: Owners): PeerId | undefined {
  return rendezvousOwner(subject, isQuestionSubject(subject) ? ofQuestions : all);
}
