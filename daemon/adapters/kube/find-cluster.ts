import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { Environment } from '../network/settings.ts';
import type { ClusterAccess } from './connection/access.ts';
import { isPod, readPodNamespace, SERVICE_ACCOUNT_DIR } from './is-pod.ts';
import { ANONYMOUS, createCredentialSource } from './kubeconfigs/credentials.ts';
import { type Cluster, fieldError, parseCluster, parseContext, parseUser, type User } from './kubeconfigs/entries.ts';
import { followPem } from './kubeconfigs/field-files.ts';
import { type Entry, findEntry, type Kubeconfig, readKubeconfig } from './kubeconfigs/files.ts';
import { buildImpersonationHeaders, type Impersonation } from './kubeconfigs/impersonation.ts';
import { chooseProxy, type ProxyRules } from './kubeconfigs/proxies.ts';

export interface ClusterChoice extends Impersonation {
  /** One file, which must exist. It replaces KUBECONFIG. */
  readonly kubeconfig?: string;
  /** Replaces the current context. */
  readonly context?: string;
  /** Defaults to those of a node. */
  readonly proxyRules?: ProxyRules;
}

interface Machine {
  readonly env: Environment;
  /** Where a Pod has the files of its service account. */
  readonly accountDir: string;
}

const POD_CONTEXT = 'inClusterContext';

/**
 * Finds the cluster as kubectl does: from KUBECONFIG, from ~/.kube/config, or from the service account of this Pod.
 * Only the chosen context, its cluster and its user must be valid.
 * @throws MeshError `cluster-unknown`
 */
export function findCluster(
  choice: ClusterChoice = {},
  machine: Machine = { env: process.env, accountDir: SERVICE_ACCOUNT_DIR },
): ClusterAccess {
  const paths = listPaths(choice, machine.env);
  const config = readKubeconfig(paths);
  const name = choice.context ?? config.currentContext;
  const inPod = isPod(machine.env, machine.accountDir);
  if (name === undefined && inPod) return describePod(choice, machine);
  const context = parseContext(findContext(config, name, paths));
  const clusterEntry = findEntry(config, 'cluster', context.cluster);
  if (clusterEntry === undefined) {
    // `kubectl config set-context` leaves such a context in a Pod, to set the namespace.
    if (inPod && context.cluster === undefined) return describePod(choice, machine, context.namespace);
    const problem = context.cluster === undefined ? 'is missing' : `is ${context.cluster}, which no kubeconfig defines`;
    throw fieldError(context.entry, 'cluster', problem);
  }
  const cluster = parseCluster(clusterEntry);
  // For a user that no file defines, kubectl also connects without credentials.
  const user = parseUser(findEntry(config, 'user', context.user) ?? { ...context.entry, fields: {} });
  const access = describeServer(cluster, user, choice);
  return {
    ...access,
    context: context.entry.name,
    namespace: context.namespace ?? (inPod ? findPodNamespace(machine) : 'default'),
    isPod: false,
    findProxy: chooseProxy(cluster, access.server, choice.proxyRules ?? 'node', machine.env),
  };
}

function listPaths({ kubeconfig }: ClusterChoice, env: Environment): readonly string[] {
  if (kubeconfig === undefined)
    return env.KUBECONFIG
      ? env.KUBECONFIG.split(delimiter).filter(Boolean)
      : [join(env.HOME || homedir(), '.kube/config')];
  if (existsSync(kubeconfig)) return [kubeconfig];
  const problem = `the kubeconfig ${kubeconfig} does not exist`;
  throw new MeshError('cluster-unknown', { problem }, { fix: 'Set --kubeconfig to the path of one file.' });
}

function findContext(config: Kubeconfig, name: string | undefined, paths: readonly string[]): Entry {
  const entry = findEntry(config, 'context', name);
  if (entry !== undefined) return entry;
  const names = new Set(config.entries.filter(({ kind }) => kind === 'context').map((context) => context.name));
  if (names.size === 0) {
    const problem = `no context is defined in ${paths.join(' or ')}, and no service account of a Pod applies`;
    throw new MeshError('cluster-unknown', { problem });
  }
  const problem = `the kubeconfig has no ${name === undefined ? 'current-context' : `context ${name}`}`;
  const fix = `Choose one with --context or \`kubectl config use-context\`: ${[...names].join(', ')}.`;
  throw new MeshError('cluster-unknown', { problem }, { fix });
}

/** The API server of a Pod is always reached directly, whatever its address and the proxy variables are. */
function describePod(choice: ClusterChoice, machine: Machine, namespace = findPodNamespace(machine)): ClusterAccess {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = machine.env;
  const file = join(machine.accountDir, 'token');
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  // Without this file, kubectl trusts the authorities of the system.
  const authority = existsSync(join(machine.accountDir, 'ca.crt')) ? 'ca.crt' : undefined;
  const fields = { server, 'certificate-authority': authority };
  const cluster = parseCluster({ kind: 'cluster', name: POD_CONTEXT, file, fields });
  const user = parseUser({ kind: 'user', name: POD_CONTEXT, file, fields: { tokenFile: 'token' } });
  return { ...describeServer(cluster, user, choice), context: POD_CONTEXT, namespace, isPod: true };
}

function findPodNamespace({ env, accountDir }: Machine): string {
  return env.POD_NAMESPACE || (existsSync(join(accountDir, 'namespace')) && readPodNamespace(accountDir)) || 'default';
}

function describeServer(cluster: Cluster, user: User, impersonation: Impersonation) {
  const server = parseServer(cluster);
  const isVerified = !cluster['insecure-skip-tls-verify'];
  // As in kubectl, credentials are not sent unencrypted, unless the cluster has waived the check of its server anyway.
  const hasCredentials = server.protocol === 'https:' || !isVerified;
  return {
    server,
    serverName: cluster['tls-server-name'],
    isVerified,
    readAuthority: followPem(cluster, 'certificate-authority'),
    isCompressed: !cluster['disable-compression'],
    headers: buildImpersonationHeaders(user, impersonation),
    credentials: hasCredentials ? createCredentialSource(user, cluster) : ANONYMOUS,
  };
}

function parseServer({ server, entry }: Cluster): URL {
  if (server === undefined) throw fieldError(entry, 'server', 'is missing');
  const url = URL.parse(server.includes('://') ? server : `http://${server}`);
  if (url === null || !/^https?:$/.test(url.protocol)) throw fieldError(entry, 'server', 'is not an http or https URL');
  return url;
}
