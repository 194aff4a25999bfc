/** Everything that is needed to reach one API server as one user. */
export interface ClusterAccess {
  readonly context: string;
  /** That of the context. */
  readonly namespace: string;
  /** Whether this is the service account of the Pod. */
  readonly isPod: boolean;
  /** Its path is the prefix of every request. */
  readonly server: URL;
  /** The name that the server's certificate must have, if it is not the host of the URL. */
  readonly serverName?: string;
  readonly isVerified: boolean;
  /** Returns the only certificates that are trusted, in PEM. Without it, those of the system are. */
  readonly readAuthority?: () => string;
  readonly isCompressed: boolean;
  /** Sent with every request. */
  readonly headers: Readonly<Record<string, string[]>>;
  readonly credentials: CredentialSource;
  readonly findProxy?: FindProxy;
}

export interface Credentials {
  /** The value of the Authorization header. */
  readonly authorization?: string;
  /** In PEM. */
  readonly certificate?: { readonly cert: string; readonly key: string };
}

export interface CredentialSource {
  /** Called for each request, because credentials are renewed. */
  get(signal: AbortSignal): Promise<Credentials>;
  /** Called when the server has rejected these credentials. */
  forget?(credentials: Credentials): void;
}

export interface ClusterProxy {
  /** It may contain a password: show only its `host`. */
  readonly url: URL;
  /** The field or variable that names it. */
  readonly setting: string;
}

/** Returns undefined for a direct connection. */
export type FindProxy = () => Promise<ClusterProxy | undefined>;
