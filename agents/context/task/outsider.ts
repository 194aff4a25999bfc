import type { MeshEvent } from '#protocols/events/event.ts';
import { withHostOf } from '#protocols/repositories/repository-name.ts';
import { canAgentWrite } from '#roles/policy/allowed-tools.ts';
import { hasForgeType } from '#roles/policy/forges/forges.ts';
import { getEventAuthor, isTrustedAssociation } from '#roles/policy/trust.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { resolveTrust } from '#roles/replica/tables/developed-pulls.ts';

/**
 * Returns the account without write access whose allowance pays for the work on an event (T9); undefined if no such
 * account caused it. As for trust, the author counts, also when somebody else labels their issue or pushes to their fork.
 */
export function findOutsider(event: MeshEvent, tables: Pick<Tables, 'get'>): string | undefined {
  const { repository, data } = event;
  const trust = resolveTrust(event, tables);
  if (repository === '' || canAgentWrite(trust) || needsWriteAccess(event)) return undefined;
  // The question of a general has the trust and the actor of the event that it was asked for.
  const isAskedForOutsider = data.question?.parent !== undefined && trust === 'stranger';
  const login = isAskedForOutsider ? event.actor : findUntrustedLogin(event);
  return login === undefined ? undefined : withHostOf(repository, login.toLowerCase());
}

/** Whether only somebody with write access can have caused the event: a merge, or CI on a branch of the repository. */
export function needsWriteAccess({ kind, data }: MeshEvent): boolean {
  return kind === 'pr_merged' || data.check?.branch !== undefined;
}

function findUntrustedLogin(event: MeshEvent): string | undefined {
  const { repository, actor, actortype, authorassociation, data } = event;
  // The events of operators, scripts and the mesh itself have no association.
  if (!hasForgeType(event) || isTrustedAssociation(authorassociation)) return undefined;
  const author = getEventAuthor(event);
  // Only CI runs for a fork have no author. Other such events, like security alerts, come from the forge or an admin.
  if (author === undefined) return data.check === undefined ? undefined : actor;
  // An App acts in a repository only if it is installed there, but anybody's App can open a pull request from a fork.
  const isApp = author.endsWith('[bot]') || (actortype === 'bot' && author === actor);
  const isFork = data.pullRequest !== undefined && data.pullRequest.head.repository !== repository;
  return isApp && !isFork ? undefined : author;
}
