import type { JsonObject } from '#lib/json.ts';
import { hasCode } from '#protocols/errors.ts';
import type { Listing } from './forge/forge.ts';
import type { LogReader } from './pod-logs.ts';

/**
 * Services that only this node can access. Their data is untrusted and may contain secrets. Every method throws
 * MeshError `tool-failed` if the service rejects the request or is down, and the task continues with its other evidence.
 */
export interface NodeTools {
  readonly cluster?: ClusterReader;
  /** Tells a model how withheld values can be shown. Default: by the configuration of a node. */
  readonly withheldNote?: string;
  readonly prometheus?: PrometheusReader;
  readonly mcp?: readonly McpConnection[];
}

/** A kind of object, as the discovery API describes it. */
export interface ClusterKind {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  /** Its other names in lower case: the kind, then the singular and the short names. */
  readonly aliases: readonly string[];
  readonly isNamespaced: boolean;
}

function defineKind(apiVersion: string, plural: string, ...aliases: readonly string[]): ClusterKind {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  return { group, version, plural, aliases, isNamespaced: true };
}

function defineWebhookKind(name: string): ClusterKind {
  return { ...defineKind('admissionregistration.k8s.io/v1', `${name}s`, name), isNamespaced: false };
}

/** Kinds that are read without discovery. Every cluster has them, except for those of the metrics API. */
export const COMMON_KINDS = {
  pods: defineKind('v1', 'pods', 'pod', 'po'),
  services: defineKind('v1', 'services', 'service', 'svc'),
  persistentvolumeclaims: defineKind('v1', 'persistentvolumeclaims', 'persistentvolumeclaim', 'pvc'),
  configmaps: defineKind('v1', 'configmaps', 'configmap', 'cm'),
  persistentvolumes: { ...defineKind('v1', 'persistentvolumes', 'persistentvolume', 'pv'), isNamespaced: false },
  resourcequotas: defineKind('v1', 'resourcequotas', 'resourcequota', 'quota'),
  limitranges: defineKind('v1', 'limitranges', 'limitrange'),
  serviceaccounts: defineKind('v1', 'serviceaccounts', 'serviceaccount', 'sa'),
  events: defineKind('v1', 'events', 'event'),
  nodes: { ...defineKind('v1', 'nodes', 'node', 'no'), isNamespaced: false },
  namespaces: { ...defineKind('v1', 'namespaces', 'namespace', 'ns'), isNamespaced: false },
  deployments: defineKind('apps/v1', 'deployments', 'deployment', 'deploy'),
  statefulsets: defineKind('apps/v1', 'statefulsets', 'statefulset', 'sts'),
  daemonsets: defineKind('apps/v1', 'daemonsets', 'daemonset', 'ds'),
  replicasets: defineKind('apps/v1', 'replicasets', 'replicaset', 'rs'),
  controllerrevisions: defineKind('apps/v1', 'controllerrevisions', 'controllerrevision'),
  jobs: defineKind('batch/v1', 'jobs', 'job'),
  cronjobs: defineKind('batch/v1', 'cronjobs', 'cronjob', 'cj'),
  horizontalpodautoscalers: defineKind('autoscaling/v2', 'horizontalpodautoscalers', 'horizontalpodautoscaler', 'hpa'),
  poddisruptionbudgets: defineKind('policy/v1', 'poddisruptionbudgets', 'poddisruptionbudget', 'pdb'),
  endpointslices: defineKind('discovery.k8s.io/v1', 'endpointslices', 'endpointslice'),
  ingresses: defineKind('networking.k8s.io/v1', 'ingresses', 'ingress', 'ing'),
  ingressclasses: { ...defineKind('networking.k8s.io/v1', 'ingressclasses', 'ingressclass'), isNamespaced: false },
  networkpolicies: defineKind('networking.k8s.io/v1', 'networkpolicies', 'networkpolicy'),
  storageclasses: { ...defineKind('storage.k8s.io/v1', 'storageclasses', 'storageclass', 'sc'), isNamespaced: false },
  roles: defineKind('rbac.authorization.k8s.io/v1', 'roles', 'role'),
  rolebindings: defineKind('rbac.authorization.k8s.io/v1', 'rolebindings', 'rolebinding'),
  clusterrolebindings: {
    ...defineKind('rbac.authorization.k8s.io/v1', 'clusterrolebindings', 'clusterrolebinding'),
    isNamespaced: false,
  },
  validatingwebhookconfigurations: defineWebhookKind('validatingwebhookconfiguration'),
  mutatingwebhookconfigurations: defineWebhookKind('mutatingwebhookconfiguration'),
  podmetrics: defineKind('metrics.k8s.io/v1beta1', 'pods', 'podmetrics'),
  nodemetrics: { ...defineKind('metrics.k8s.io/v1beta1', 'nodes', 'nodemetrics'), isNamespaced: false },
} as const;
export type ClusterResource = keyof typeof COMMON_KINDS;

/** `pods`, `deployments.apps` */
export function formatKind({ plural, group }: Pick<ClusterKind, 'plural' | 'group'>): string {
  return group === '' ? plural : `${plural}.${group}`;
}

/** Whether a name of a kind means Secrets, in whichever group. */
export function namesSecrets(name: string): boolean {
  return /^secrets?(?:\.|$)/i.test(name);
}

export interface Discovery {
  /** Never Secrets or subresources. */
  readonly kinds: readonly ClusterKind[];
  /** Secrets, and subresources that may be more than a view of their object. A wildcard in a role grants them. */
  readonly sensitive: readonly Pick<ClusterKind, 'group' | 'plural'>[];
  /** Groups whose kinds may be missing. */
  readonly unavailableGroups: readonly string[];
}

/** An entry of `tools.kubernetes.showValues`: patterns that must all match. */
export interface ValueRule {
  readonly namespace?: string;
  readonly kind?: string;
  readonly key?: string;
}

export interface ListQuery {
  readonly resource: ClusterResource | ClusterKind;
  /** Default: all that this node may read. */
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /**
   * Reduces each object as soon as its page arrives, or drops it. Without it, only `managedFields` are removed.
   * Concurrent queries share a list only if they have the same function, so nobody may change what it returns.
   */
  readonly keep?: (object: JsonObject) => JsonObject | undefined;
}

/** A list that ends early keeps its pages, whether a limit, the signal or an error ended it. */
export interface ClusterList extends Listing<JsonObject> {
  /** Why it is cut. */
  readonly problem?: string;
}

/** Whether the role may not read something, which no repetition changes. */
export function isForbidden(error: unknown): boolean {
  if (hasCode(error, 'cluster-refused')) return error.facts.status === 403;
  return error instanceof Error && isForbidden(error.cause);
}

export interface ObjectQuery {
  readonly resource: ClusterResource | ClusterKind;
  readonly namespace?: string;
  readonly name: string;
}

/** The cluster of this node's Pod, or that of a kubeconfig. */
export type ClusterLocation = 'pod' | { readonly context: string; readonly host: string };

export interface ClusterReader extends LogReader {
  /** Known after the first request. */
  readonly location: ClusterLocation | undefined;
  readonly showValues: readonly ValueRule[];
  /** Returns the kinds of the cluster, from a cache unless that is older than `maxAgeMs`. */
  discover(maxAgeMs: number, signal: AbortSignal): Promise<Discovery>;
  /** Whether the leads may try a custom kind. A node does not ask for groups that it was not given. */
  isGranted(kind: ClusterKind): boolean;
  /** Throws only if it has no page. */
  list(query: ListQuery, signal: AbortSignal): Promise<ClusterList>;
  get(query: ObjectQuery, signal: AbortSignal): Promise<JsonObject>;
  /** Returns a signal that also aborts after `ms`, for requests that may take less time than usual. */
  withDeadline(signal: AbortSignal, ms: number): AbortSignal;
}

/** https://prometheus.io/docs/prometheus/latest/querying/api/ */
export interface PrometheusReader {
  get(
    endpoint: 'query' | 'query_range' | 'rules',
    parameters: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<{ readonly data: JsonObject; readonly warnings: readonly string[] }>;
}

/** Begins the name under which a model sees a tool of an MCP server. */
export const MCP_TOOL_PREFIX = 'mcp__';

/** A tool as its server describes it. */
export interface McpToolInfo {
  readonly name: string;
  readonly description: string;
  readonly inputSchema: JsonObject;
  /** The server says that it changes something. */
  readonly writes: boolean;
}

export interface McpResult {
  readonly text: string;
  readonly isError: boolean;
}

export interface McpConnection {
  readonly name: string;
  /** Tools that generals may call, including those of `approval`. */
  readonly allowed: readonly string[];
  /** Tools whose every call needs a person's approval. */
  readonly approval: readonly string[];
  /** Returns those of the allowed tools that the server offers, or last offered if it is down. */
  listTools(): Promise<readonly McpToolInfo[]>;
  /** Never repeats a call of a tool under `approval`. */
  call(tool: string, args: JsonObject, signal: AbortSignal): Promise<McpResult>;
}
