/** What connecting a node needs of a forge, as the account of a token. Repositories are named `owner/name`. */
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
  /** Its present name, which differs after a rename. */
  readonly name: string;
  readonly isPrivate: boolean;
  readonly isArchived: boolean;
  /** The permission of the account. Its token may allow less. */
  readonly mayPush: boolean;
}

/** Finds what the token lacks for reading a repository and for these keys of `effects`. Writes nothing. */
export type TokenCheck = (repository: RepositoryAccess, effects: readonly string[]) => Promise<TokenGaps>;

export interface TokenGaps {
  /** Scopes or permissions. */
  readonly missing: readonly string[];
  /** What the mesh can do without, or what could not be verified. */
  readonly warnings: readonly string[];
}

interface Webhook {
  readonly id: number;
  readonly url: string;
  readonly isActive: boolean;
  /** Events that reviews and commands need, and that it does not send. */
  readonly missingEvents: readonly string[];
}

export interface WebhookTarget {
  readonly url: string;
  readonly secret: string;
}
