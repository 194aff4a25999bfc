/** The forge operations needed to connect a node, using a token. Repositories are named `owner/name`. */
export interface ForgeSetup {
  ownLogin(): Promise<string>;
  /** @throws MeshError of the category `not-found` if the account cannot see the repository */
  readRepository(repository: string): Promise<RepositoryAccess>;
  readonly checkToken: TokenCheck;
  listWebhooks(repository: string): Promise<readonly Webhook[]>;
  addWebhook(repository: string, target: WebhookTarget): Promise<void>;
  removeWebhook(repository: string, id: number): Promise<void>;
}

export interface RepositoryAccess {
  /** Its current name, which differs after a rename. */
  readonly name: string;
  readonly isPrivate: boolean;
  readonly isArchived: boolean;
  /** The permission of the account. Its token may allow less. */
  readonly mayPush: boolean;
}

/**
 * Finds the permissions that the token is missing to read a repository and for these `effects` keys. Writes nothing.
 */
export type TokenCheck = (repository: RepositoryAccess, effects: readonly string[]) => Promise<TokenGaps>;

export interface TokenGaps {
  /** Scopes or permissions. */
  readonly missing: readonly string[];
  /** Optional permissions that are missing, and permissions that could not be verified. */
  readonly warnings: readonly string[];
}

interface Webhook {
  readonly id: number;
  readonly url: string;
  readonly isActive: boolean;
  readonly events: readonly string[];
  /** Events that reviews and commands need, and that it does not send. */
  readonly missingEvents: readonly string[];
}

export interface WebhookTarget {
  readonly url: string;
  readonly secret: string;
}
