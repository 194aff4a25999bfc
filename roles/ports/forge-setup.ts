/** What connecting a node needs of a forge, as the account of a token. Repositories are named `owner/name`. */
export interface ForgeSetup {
  ownLogin(): Promise<string>;
  /** @throws MeshError of the category `not-found` if the account cannot see the repository */
  mayPush(repository: string): Promise<boolean>;
  listWebhooks(repository: string): Promise<readonly Webhook[]>;
  addWebhook(repository: string, target: WebhookTarget): Promise<void>;
  removeWebhook(repository: string, id: number): Promise<void>;
}

interface Webhook {
  readonly id: number;
  readonly url: string;
  readonly isActive: boolean;
}

export interface WebhookTarget {
  readonly url: string;
  readonly secret: string;
}
