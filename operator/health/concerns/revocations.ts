import type { Concern } from '#protocols/api/operator.ts';
import { describeUnenforcedRevocations } from '#protocols/orgs/revocation.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import { type ConcernFacts, type RevocationFacts, warning } from './concern.ts';

/** Whether a live node admits nodes that this one has revoked (T2). */
export function isMissingRevocations({ live, presence }: Member, { digest, isRequired }: RevocationFacts): boolean {
  if (digest === undefined || !live || presence.draining) return false;
  // Where credentials are required, every node has the org's keys, so one without a digest is about to get the list.
  return presence.revoked === undefined ? !isRequired : presence.revoked !== digest;
}

export function checkRevocations({ self, members, revocations }: ConcernFacts): Concern[] {
  if (revocations === undefined) return [];
  const missing = members.filter((member) => member.peer !== self.peer && isMissingRevocations(member, revocations));
  const names = missing.map(({ presence }) => presence.card.name);
  if (names.length === 0) return [];
  const { message, fix } = describeUnenforcedRevocations(names);
  return [warning('org', message, fix)];
}
