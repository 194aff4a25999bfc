import { parseHops } from '#protocols/effects/marker.ts';
import type { Association, MeshEvent, Trust } from '#protocols/events/event.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { withHostOf } from '#protocols/repositories/repository-name.ts';
import { isFromForge } from './forges/forges.ts';
import { getTrustLevel } from './trust.ts';

/**
 * Who may approve. An account is a login on GitHub, or `host/login`: see `scopeApprovers`. Keep no copy beyond one
 * decision, because an announcement can change `by` (T16).
 */
export interface ApproverOptions {
  /** Compared with the event's association if no node has a credential for the forge. Default: owners and members. */
  readonly by?: readonly Trust[];
  /** Accounts that the mesh itself writes as. Default: none; texts with the mesh's marker never count. */
  readonly isOwn?: (account: string) => boolean;
  /** Unlike `isOwn`, false for accounts that are only configured to be ignored. Undefined: this node has no account there. */
  readonly isSelf?: (account: string) => boolean | undefined;
  /**
   * Whether a mention of this account addresses the mesh. Undefined, the default: this node does not know the mesh's
   * account on that forge, and leaves the decision to a general.
   */
  readonly isAskable?: (account: string) => boolean | undefined;
  /** People listed by name may approve whatever GitHub reports. Default: nobody. */
  readonly isAlways?: (account: string) => boolean;
}

const DEFAULT_APPROVER_TRUST: readonly Trust[] = ['owner', 'member'];

/** Scopes the options to the logins of a repository's forge: on another forge, anybody may have the same login. */
export function scopeApprovers(options: ApproverOptions | undefined, repository: string): ApproverOptions {
  const toAccount = (login: string) => (login.includes('/') ? login : withHostOf(repository, login));
  return {
    ...options,
    isOwn: (login) => options?.isOwn?.(toAccount(login)) === true,
    isSelf: (login) => options?.isSelf?.(toAccount(login)),
    isAskable: (login) => options?.isAskable?.(toAccount(login)),
    isAlways: (login) => options?.isAlways?.(toAccount(login)) === true,
  };
}

/**
 * Whether a person who may approve wrote this: in a verified delivery, and from no account or agent of the mesh.
 * @param permission their permission for the repository as GitHub reports it; undefined if GitHub was not asked
 */
export function canApprove(
  event: MeshEvent,
  comment: { readonly author: string },
  options: ApproverOptions = {},
  permission?: Permission,
): boolean {
  return (
    isWrittenByPerson(event, comment) &&
    isApprover(event.actor, { trust: getTrustLevel(event), permission }, scopeApprovers(options, event.repository))
  );
}

/** Whether a verified delivery reports what a person wrote, not an agent, a bot or somebody acting for another. */
export function isWrittenByPerson(event: MeshEvent, { author }: { readonly author: string }): boolean {
  const { actor, actortype, hops } = event;
  return isFromForge(event) && actortype === 'user' && hops === 0 && author === actor;
}

/** Like `canApprove()`, for a comment read from the forge instead of an event. @param options of `scopeApprovers` */
export function canCommentApprove(
  comment: { readonly author: string; readonly association: string; readonly isBot: boolean; readonly body: string },
  options: ApproverOptions = {},
  permission?: Permission,
): boolean {
  if (comment.isBot || parseHops(comment.body) > 0) return false;
  // An association that GitHub does not define counts as untrusted.
  const authorassociation = comment.association as Association;
  return isApprover(
    comment.author,
    { trust: getTrustLevel({ authorassociation, actortype: 'user' }), permission },
    options,
  );
}

interface Account {
  readonly trust: Trust;
  readonly permission: Permission | undefined;
}

/** GitHub's permission comes first: membership may be private, and a member may have read access only. */
function isApprover(login: string, { trust, permission }: Account, options: ApproverOptions): boolean {
  const { by = DEFAULT_APPROVER_TRUST, isOwn = () => false, isAlways = () => false } = options;
  if (isOwn(login)) return false;
  if (isAlways(login)) return true;
  if (permission === undefined) return by.includes(trust);
  // If only owners may approve, repository administrators count as owners.
  return (permission === 'admin' && by.length > 0) || (permission === 'write' && by.some((each) => each !== 'owner'));
}

/** Who may approve, and where approval is required. */
export interface PeopleOptions extends ApproverOptions {
  /** Whether development in this repository needs an approval. Default: everywhere. */
  readonly isWanted?: (repository: string) => boolean;
  /** Whether a developer's pull request is merged once it is approved. Default: nowhere. */
  readonly isMergeWanted?: (repository: string) => boolean;
  /** Whether the permission lookups that a node records count (T2). Default: those of every node. */
  readonly mayVouch?: (card: NodeCard) => boolean;
}
