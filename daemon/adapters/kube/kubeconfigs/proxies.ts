import { isLoopback, ProxyRouter } from '../../network/proxy-router.ts';
import { type Environment, PROXY_VARIABLES, readNetwork } from '../../network/settings.ts';
import type { FindProxy } from '../connection/access.ts';
import { type Cluster, fieldError } from './entries.ts';

/**
 * How the proxy variables apply to a cluster without `proxy-url`. A node treats its cluster like every other server, so
 * the local network bypasses the proxy. For kubectl only loopback does: a private cluster behind a bastion is common.
 */
export type ProxyRules = 'node' | 'kubectl';

const PROTOCOLS = ['http:', 'https:', 'socks5:', 'socks5h:'];

/** @throws MeshError `cluster-unknown` */
export function chooseProxy(cluster: Cluster, server: URL, rules: ProxyRules, env: Environment): FindProxy {
  const own = cluster['proxy-url'];
  if (own !== undefined) {
    const url = parseProxy(own);
    if (url === undefined) throw fieldError(cluster.entry, 'proxy-url', 'is not an http, https or socks5 URL');
    return async () => ({ url, setting: 'proxy-url' });
  }
  const protocol = server.protocol === 'https:' ? 'https:' : 'http:';
  const setting = PROXY_VARIABLES[protocol];
  const router = new ProxyRouter(rules === 'node' ? readNetwork(env) : readAsKubectl(server, setting, env));
  return async () => {
    const url = await router.resolveProxy(server);
    return url && { url, setting };
  };
}

/** Go prefers the upper case, knows SOCKS, and ignores a value that is no URL. */
function readAsKubectl(server: URL, variable: string, env: Environment) {
  const read = (name: string) => (env[name] || env[name.toLowerCase()] || '').trim();
  const value = read(variable);
  const proxy = isLoopback(server) ? undefined : parseProxy(value.includes('://') ? value : `http://${value}`);
  const noProxy = read('NO_PROXY').toLowerCase();
  return { proxies: { [server.protocol]: proxy }, noProxy: noProxy.match(/[^\s,]+/g) ?? [], isLocalDirect: false };
}

function parseProxy(text: string): URL | undefined {
  const url = URL.parse(text);
  return url?.hostname && PROTOCOLS.includes(url.protocol) ? url : undefined;
}
