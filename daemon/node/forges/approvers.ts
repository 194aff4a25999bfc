import { errorMessage } from '../../../protocols/errors.ts';
import { hasFeature } from '../../../protocols/presence.ts';
import type { PeopleOptions } from '../../../roles/orchestrator/people.ts';
import { Permissions, type PermissionsParts } from '../../../roles/people/permissions.ts';
import type { ApproverOptions } from '../../../roles/policy/approvers.ts';
import { toMentionedLogin } from '../../../roles/policy/mentions.ts';
import type { Platform } from '../../../roles/ports/forge/platform.ts';
import { loadCodeKey } from '../../../roles/replica/queries/code-key.ts';
import { matchesRepository, restrictsRepository } from '../../../roles/text/patterns/glob.ts';
import type { Config } from '../../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';

export type ApprovalPolicy = PeopleOptions & Required<Pick<PeopleOptions, 'isWanted' | 'isMergeWanted'>>;

/** Reads from the configuration who may approve in comments, and where an approval is required. */
export function buildApprovalPolicy({ approvals }: Config, core: Core): ApprovalPolicy {
  const own = new Set<string>();
  /** Our own mentionable login, keyed by the forge's account prefix. */
  const mentionable = new Map<string, string>();
  const never = new Set(approvals.never.map((login) => login.toLowerCase()));
  const always = new Set(approvals.always.map((login) => login.toLowerCase()));
  const { github, others } = core.platform;
  const learn = async (platform: Platform, prefix: string) => {
    const login = await loadOwnLogin(platform, core);
    if (login === undefined) return;
    own.add(`${prefix}${login}`.toLowerCase());
    mentionable.set(prefix, prefix + toMentionedLogin(login));
  };
  void learn(github, '');
  for (const [host, platform] of others) void learn(platform, `${host}/`);
  // An entry without a host applies to every forge.
  const isOwn = (account: string) => own.has(account) || never.has(account) || never.has(account.replace(/^.*\//, ''));
  const isSelf = (account: string) => (mentionable.has(account.replace(/[^/]*$/, '')) ? own.has(account) : undefined);
  const isAskable = (account: string) => {
    if (!canAllAnswerMentions(core)) return false;
    const known = mentionable.get(account.replace(/[^/]*$/, ''));
    return known === undefined ? undefined : known === account;
  };
  return {
    isWanted: createApprovalPredicate({ approvals }),
    isMergeWanted: (repository) => approvals.autoMerge.some((pattern) => matchesRepository(pattern, repository)),
    by: approvals.by,
    isOwn: (account) => isOwn(account.toLowerCase()),
    isSelf: (account) => isSelf(account.toLowerCase()),
    isAskable: (account) => isAskable(account.toLowerCase()),
    isAlways: (account) => always.has(account.toLowerCase()),
  };
}

/** Checks all nodes that answer questions, because any of them may get the task. */
function canAllAnswerMentions({ card: { org }, roster }: Core): boolean {
  const cards = roster.members().flatMap(({ live, presence: { card } }) => (live && card.org === org ? card : []));
  // compat: 17d5b54b answers questions, but not mentions.
  return cards.every((card) => card.answersQuestions !== true || hasFeature(card, 'mentions'));
}

/**
 * Returns the org's key for approval codes; undefined while the org has a live orchestrator that knows only text
 * hashes.
 */
export function createCodeKeyLoader({ card, roster, store }: Core): () => Promise<string | undefined> {
  return async () => {
    const orchestrators = roster
      .members()
      .filter(({ live, presence }) => live && presence.card.org === card.org)
      .filter(({ presence }) => presence.card.roles.includes('orchestrator'));
    // compat: 1b75ea3 knows only text hashes.
    const allKnowCodes = orchestrators.every(({ presence }) => presence.card.knowsCodes === true);
    return allKnowCodes ? loadCodeKey(store.tables) : undefined;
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
    const { createOverrideReader } = await import('../../../roles/general/review/overrides/read-facts.ts');
    return createOverrideReader({ ...parts, redact, threads: await client.loadThreads() })(event, signal);
  };
  const permissions = new Permissions({ self: card.peer, org: card.org, approvers }, { ...parts, readOverrideFacts });
  return { name: 'permissions', start: () => permissions.start(), stop: () => permissions.stop() };
}

/** Whether development in a repository requires an approval. */
export function createApprovalPredicate({ approvals }: Pick<Config, 'approvals'>): (repository: string) => boolean {
  return (repository) => approvals.wanted.some((pattern) => restrictsRepository(pattern, repository));
}

/**
 * The mesh's own account is no approver. Comments that the mesh writes carry a marker and never count; this
 * covers those that people write with the same account.
 */
async function loadOwnLogin(platform: Platform, { runtime }: Core): Promise<string | undefined> {
  try {
    return await platform.client?.ownLogin();
  } catch (error) {
    runtime.log.warn(
      { problem: errorMessage(error) },
      `cannot look up the login of the ${platform.name} account; add the login to approvals.never`,
    );
    return undefined;
  }
}
