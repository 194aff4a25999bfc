import { Permissions, type PermissionsParts } from '#agents/people/permissions.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { mayBuildIssues } from '#protocols/work/builders.ts';
import type { ApproverOptions, PeopleOptions } from '#roles/policy/approvers.ts';
import { toMentionedLogin } from '#roles/policy/mentions.ts';
import { mayVouch } from '#roles/policy/record-rights.ts';
import type { Platform } from '#roles/ports/forge/platform.ts';
import { matchesRepository, restrictsRepository } from '#roles/text/patterns/glob.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { findRights } from '../orgs/org-nodes.ts';

const LOGIN_LOOKUP_INTERVAL_MS = 60_000;

export type ApprovalPolicy = PeopleOptions & Required<Pick<PeopleOptions, 'isWanted' | 'isMergeWanted'>>;

/** Says who may approve in comments, and where an approval is required. Announcements may tighten both (T16). */
export function buildApprovalPolicy({ approvals }: Config, core: Core): ApprovalPolicy {
  const isNever = (account: string) =>
    core.orgSettings.current.approvals.never.some((login) => login.toLowerCase() === account);
  const always = new Set(approvals.always.map((login) => login.toLowerCase()));
  const { github, others } = core.platform;
  /** Keyed by the forge's account prefix. */
  const logins = new Map([['', trackOwnLogin(github, core)]]);
  for (const [host, platform] of others) logins.set(`${host}/`, trackOwnLogin(platform, core));
  const isSelf = (account: string) => {
    const { prefix, login } = splitAccount(account);
    const getOwnLogin = logins.get(prefix);
    return getOwnLogin && getOwnLogin() === login;
  };
  // An entry without a host applies to every forge.
  const isOwn = (account: string) =>
    isSelf(account) === true || isNever(account) || isNever(splitAccount(account).login);
  const isAskable = (account: string) => {
    const { prefix, login } = splitAccount(account);
    const own = logins.get(prefix)?.();
    return own === undefined ? undefined : toMentionedLogin(own) === login;
  };
  return {
    isWanted: createApprovalPredicate(core),
    isMergeWanted: (repository) => approvals.autoMerge.some((pattern) => matchesRepository(pattern, repository)),
    mayVouch: (card) => isVouching(core, card),
    get by() {
      return core.orgSettings.current.approvals.by;
    },
    isOwn: (account) => isOwn(account.toLowerCase()),
    isSelf: (account) => isSelf(account.toLowerCase()),
    isAskable: (account) => isAskable(account.toLowerCase()),
    isAlways: (account) => always.has(account.toLowerCase()),
  };
}

/** Asks the forge who may approve; undefined if this node has no access to it. */
export function composePermissions(approvers: ApproverOptions, core: Core): LifecycleStep | undefined {
  const { card, replica: journal, store, roster, runtime, redact } = core;
  const { client } = core.platform;
  if (client === undefined) return undefined;
  const parts = { forge: client.forge, journal, tables: store.tables, roster, runtime };
  // Loaded on demand: a node without generals needs the code of reviews for nothing else.
  const readOverrideFacts: PermissionsParts['readOverrideFacts'] = async (event, signal) => {
    const { createOverrideReader } = await import('#agents/review/overrides/read-facts.ts');
    return createOverrideReader({ ...parts, redact, threads: await client.loadThreads() })(event, signal);
  };
  const permissions = new Permissions(
    { self: card.peer, org: card.org, approvers },
    { ...parts, readOverrideFacts, mayVouch: (node) => isVouching(core, node) },
  );
  return { name: 'permissions', start: () => permissions.start(), stop: () => permissions.stop() };
}

function isVouching({ replica }: Core, node: NodeCard): boolean {
  return replica.writers.requirement === undefined || mayVouch(findRights(replica, node.peer) ?? node);
}

/** Whether people are asked to approve the ready issues of a repository: not if no node may build them. */
export function createInvitationPredicate(core: Core): (repository: string) => boolean {
  const { card, roster } = core;
  const isWanted = createApprovalPredicate(core);
  return (repository) =>
    isWanted(repository) && mayBuildIssues([card, ...roster.members().map(({ presence }) => presence.card)]);
}

/** Whether development in a repository requires an approval. */
function createApprovalPredicate({ orgSettings }: Core): (repository: string) => boolean {
  return (repository) =>
    orgSettings.current.approvals.wanted.some((pattern) => restrictsRepository(pattern, repository));
}

function splitAccount(account: string): { readonly prefix: string; readonly login: string } {
  const end = account.lastIndexOf('/') + 1;
  return { prefix: account.slice(0, end), login: account.slice(end) };
}

/**
 * Returns a getter of our own login in lower case; undefined without a credential. Its use repeats the lookup in the
 * background, because the forge may have been unavailable, or the token replaced.
 *
 * The mesh's own account is no approver. Comments that the mesh writes carry a marker and never count; this covers
 * those that people write with the same account.
 */
function trackOwnLogin({ client, name }: Platform, { runtime }: Core): (() => string | undefined) | undefined {
  if (client === undefined) return undefined;
  let login: string | undefined;
  let lookedUpAt = 0;
  const lookUp = async () => {
    lookedUpAt = runtime.monotonic();
    try {
      login = (await client.ownLogin()).toLowerCase();
    } catch (error) {
      const { message: problem, fix } = asMeshError(error);
      runtime.log.warn({ problem, fix }, `cannot look up the login of the ${name} account`);
    }
  };
  void lookUp();
  return () => {
    if (runtime.monotonic() - lookedUpAt >= LOGIN_LOOKUP_INTERVAL_MS) void lookUp();
    return login;
  };
}
