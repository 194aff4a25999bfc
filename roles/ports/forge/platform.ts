import type { EffectAdapters } from '../effects.ts';
import type { Deliveries } from './deliveries.ts';
import type { Feed } from './feed.ts';
import type { Forge, IssueRef } from './forge.ts';
import type { ReviewThreads } from './review-threads.ts';
import type { WebhookLookups } from './webhook-lookups.ts';

/** Everything that a node uses of one forge. Each forge implements it in its own directory in daemon/. */
export interface Platform {
  /** For messages. */
  readonly name: string;
  readonly addresses: ForgeAddresses;
  /** Absent if this node has no credentials. */
  readonly client?: PlatformClient;
}

/** All forges of a node. `addresses` and `client` choose one by the name of the repository. */
export interface Platforms {
  readonly github: Platform;
  /** Keyed by the host that prefixes their repository names. */
  readonly others: ReadonlyMap<string, Platform>;
  of(repository: string): Platform;
  readonly addresses: RepositoryAddresses;
  readonly parseFileUrl: ForgeAddresses['parseFileUrl'];
  /** Absent if this node has credentials for none. */
  readonly client?: Pick<PlatformClient, 'forge' | 'git' | 'webhooks' | 'loadThreads' | 'loadEffects'>;
}

export type RepositoryAddresses = Pick<ForgeAddresses, 'repositoryUrl' | 'pullRequestUrl'>;

export interface ForgeAddresses {
  readonly apiUrl: string;
  /** Base of web pages and git remotes, without a final slash. */
  readonly siteUrl: string;
  repositoryUrl(repository: string): string;
  pullRequestUrl(at: IssueRef): string;
  /** Returns an author email by which the forge attributes a commit to the account. */
  commitEmail(login: string): string;
  /** Returns undefined unless the URL shows a file on this forge. Sends no request. */
  parseFileUrl(url: string): FileLink | undefined;
}

export interface FileLink {
  readonly repository: string;
  /** `main/src/a.ts`. A ref may contain slashes, so the URL does not show where the path starts. */
  readonly refAndPath: string;
  /** Without `#`; empty if there is none. */
  readonly anchor: string;
}

export interface ListedRepository {
  readonly name: string;
  readonly isArchived: boolean;
}

export const MAX_LISTED_REPOSITORIES = 1_000;

/** Methods throw a `MeshError` with a category. */
export interface PlatformClient {
  readonly forge: Forge;
  readonly git: GitAuth;
  /** The webhooks that this node sweeps. */
  readonly webhooks: readonly Deliveries[];
  /** Absent if the forge's webhooks are complete. */
  readonly lookups?: WebhookLookups;
  /** Absent if the forge has no webhooks for resolved threads and merge queues. */
  readonly subscriptions?: Subscriptions;
  /** Returns the account that this node writes as. */
  ownLogin(): Promise<string>;
  /**
   * Returns repositories that the credential can read, as `owner/name`. A list ends near `MAX_LISTED_REPOSITORIES`.
   * @param owner in lower case. Those of other owners may be returned too.
   */
  listRepositories(owner: string | undefined, signal: AbortSignal): Promise<readonly ListedRepository[]>;
  /** Whether a listed repository has the App, or a webhook whose URL ends with one of `paths`. Undefined: unknown. */
  sendsEvents(repository: string, paths: readonly string[], signal: AbortSignal): Promise<boolean | undefined>;
  /** Whether the rate limits leave room for background work. Sends nothing. Absent if the forge has none. */
  readonly hasSpareQuota?: (repository: string) => boolean;
  /** Tests the credentials with a request that costs nothing. */
  probe(): Promise<void>;
  /** Loaded on demand: only aggregators that poll need it. */
  readonly openFeed?: (repository: string) => Promise<Feed>;
  /** Loaded on demand, like the effects: only nodes with generals need them. */
  loadThreads(): Promise<ReviewThreads>;
  /** Returns adapters for the effects that the configuration allows. */
  loadEffects(): Promise<EffectAdapters>;
}

/** The events that a forge sends to the mesh. */
export interface Subscriptions {
  /** Empty for a token, and for an App without a webhook. */
  ofApp(): Promise<readonly string[]>;
  /** Of the active webhooks whose URLs end with one of `paths`. Undefined if the credential cannot list webhooks. */
  ofRepository(
    repository: string,
    paths: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly string[] | undefined>;
}

/**
 * write includes read · workflows includes write and the files of CI workflows, for which a forge may have a separate
 * permission.
 */
export type GitAccess = 'read' | 'write' | 'workflows';

export interface GitLogin {
  readonly username: string;
  readonly password: string;
  /** Wall-clock time at which the forge created this token, if it did so for this node. */
  readonly issuedAt?: number;
}

export interface GitAuth {
  /** Returns credentials for this node's own use. They may grant more access than requested. */
  credentials(repository: string, access: GitAccess): Promise<GitLogin>;
  /**
   * Returns a short-lived token for this repository alone, which may be given to a job (T7); undefined if this node's
   * credentials cannot issue one.
   */
  issueToken(repository: string, access: GitAccess): Promise<string | undefined>;
}
