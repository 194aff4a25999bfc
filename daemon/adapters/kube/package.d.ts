/** The parts of @kubernetes/client-node 2.0.2 that mindmesh uses. */
export declare class KubeConfig {
  /** Starts credential plugins. The package declares it as private. */
  readonly execAuth: { execFn: (command: string, args: string[] | undefined, options: object) => unknown };
  loadFromDefault(): void;
  loadFromString(config: string): void;
  loadFromFile(path: string): void;
  loadFromOptions(options: {
    readonly clusters: readonly object[];
    readonly users: readonly object[];
    readonly contexts: readonly object[];
    readonly currentContext: string | undefined;
  }): void;
  getClusters(): readonly object[];
  getUsers(): readonly object[];
  getContexts(): readonly { readonly name: string }[];
  getContextObject(name: string): { readonly namespace?: string } | null;
  getCurrentContext(): string;
  setCurrentContext(name: string): void;
  getCurrentCluster(): { readonly server: string } | null;
  /**
   * Adds the credentials of the configured user and a dispatcher that trusts the cluster's certificate, a new one each
   * time.
   */
  applySecurityAuthentication(context: RequestContext): Promise<void>;
  /** The same for the options of a request of `node:https`. */
  applyToHTTPSOptions(options: object): Promise<void>;
}

/** Open connections: a dispatcher of undici. */
export interface Connections {
  close(): Promise<void>;
}

export declare class RequestContext {
  constructor(url: string, method: string);
  setQueryParam(name: string, value: string): void;
  setHeaderParam(name: string, value: string): void;
  setBody(body: string): void;
  setSignal(signal: AbortSignal): void;
  getDispatcher(): Connections | undefined;
  setDispatcher(connections: Connections): void;
}

export interface HttpResponse {
  readonly httpStatusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: { text(): Promise<string>; stream(): ReadableStream<Uint8Array> | null };
}

export declare function createConfiguration(): {
  readonly httpApi: { send(context: RequestContext): { toPromise(): Promise<HttpResponse> } };
};
