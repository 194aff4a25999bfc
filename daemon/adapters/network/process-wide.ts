import { subscribe } from 'node:diagnostics_channel';
import http from 'node:http';
import { trustCaCertificates } from './authorities.ts';
import { explainFailure } from './connection-fix.ts';
import { LOCAL_NETWORK, ProxyRouter } from './proxy-router.ts';
import { getProcessNetwork, type NetworkSettings } from './settings.ts';

/**
 * Where all copies of undici, Node's own included, find their dispatcher: one symbol for each version of its interface.
 * https://undici.nodejs.org/#/docs/api/Dispatcher
 */
const GLOBAL_DISPATCHERS = [Symbol.for('undici.globalDispatcher.1'), Symbol.for('undici.globalDispatcher.2')];

/** An empty list would make Node read `NO_PROXY` itself. */
const NO_HOST = ',';

type Dispatch = (options: { readonly origin: string | URL }, handler: unknown) => boolean;

interface Dispatcher {
  readonly dispatch: Dispatch;
  compose(interceptor: (next: Dispatch) => Dispatch): Dispatcher;
}

/** https://undici.nodejs.org/#/docs/api/DiagnosticsChannel */
interface ConnectMessage {
  readonly connectParams: { readonly protocol: string; readonly host: string };
  readonly error?: unknown;
}

let routes: ProxyRouter | undefined;
let isApplied = false;
/** The proxy of the last request to each origin. */
const proxyByOrigin = new Map<string, URL>();

/** Returns the proxy through which this process reaches a URL; undefined for a direct connection. */
export async function resolveProxy(destination: URL): Promise<URL | undefined> {
  if (!hasProxy(getProcessNetwork())) return undefined;
  routes ??= new ProxyRouter(getProcessNetwork());
  return routes.resolveProxy(destination);
}

/** Makes every client of this process use its proxies and CAs. Without a proxy it loads nothing. */
export function applyNetwork(): NetworkSettings {
  const settings = getProcessNetwork();
  if (isApplied) return settings;
  isApplied = true;
  subscribe('undici:client:beforeConnect', (message) => {
    if ((message as ConnectMessage).connectParams.protocol === 'https:') trustCaCertificates();
  });
  subscribe('undici:client:connectError', (message) => {
    const { connectParams, error } = message as ConnectMessage;
    const destination = new URL(`${connectParams.protocol}//${connectParams.host}`);
    const ownProxy = Object.values(settings.proxies).find(({ origin }) => origin === destination.origin);
    explainFailure(error, { destination, proxy: ownProxy ?? proxyByOrigin.get(destination.origin) });
  });
  if (hasProxy(settings)) routeRequests(settings);
  return settings;
}

/** How `node:http` or `node:https` reaches one origin. */
export interface OriginConnection {
  readonly agent: http.Agent;
  /** Appends a hint about which variable to set to the error of a request. */
  explain(error: unknown): void;
}

/** For commands that do not use `fetch`, which takes longer to load than they run. */
export async function createOriginConnection(destination: URL): Promise<OriginConnection> {
  const isSecure = destination.protocol === 'https:';
  const proxy = await resolveProxy(destination);
  if (isSecure || proxy?.protocol === 'https:') trustCaCertificates();
  const { Agent } = isSecure ? process.getBuiltinModule('node:https') : http;
  const proxyEnv = { http_proxy: proxy?.href, https_proxy: proxy?.href };
  return {
    agent: new Agent({ keepAlive: true, proxyEnv }),
    explain: (error) => explainFailure(error, { destination, proxy }),
  };
}

function hasProxy({ proxies }: NetworkSettings): boolean {
  return Object.keys(proxies).length > 0;
}

/**
 * Node connects to the proxies, but does not choose between them and a direct connection: it knows neither CIDR blocks
 * nor the local network, and would send HTTPS to `HTTP_PROXY`.
 */
function routeRequests(settings: NetworkSettings): void {
  const { proxies } = settings;
  const viaProxy = new Map(Object.values(proxies).map((proxy) => [proxy, createDispatchers(proxy, NO_HOST)]));
  const [direct = []] = Object.values(proxies).map((proxy) => createDispatchers(proxy, '*'));
  // For the global agents of node:http, which only custom modules use.
  http.setGlobalProxyFromEnv({
    http_proxy: proxies['http:']?.href,
    https_proxy: proxies['https:']?.href,
    no_proxy: [...settings.noProxy, ...(settings.isLocalDirect ? LOCAL_NETWORK : [])].map(cidrToRange).join(','),
  });
  for (const [version, symbol] of GLOBAL_DISPATCHERS.entries()) {
    const routing = direct[version]?.compose((next) => (options, handler) => {
      const destination = new URL(options.origin);
      void resolveProxy(destination).then((proxy) => {
        if (proxy === undefined) proxyByOrigin.delete(destination.origin);
        else proxyByOrigin.set(destination.origin, proxy);
        const dispatcher = proxy && viaProxy.get(proxy)?.[version];
        return dispatcher === undefined ? next(options, handler) : dispatcher.dispatch(options, handler);
      });
      return true;
    });
    if (routing !== undefined) Reflect.set(globalThis, symbol, routing);
  }
}

/** Node exposes its dispatchers for a proxy only by making them the global ones. */
function createDispatchers({ href }: URL, noProxy: string): readonly (Dispatcher | undefined)[] {
  const restore = http.setGlobalProxyFromEnv({ http_proxy: href, https_proxy: href, no_proxy: noProxy });
  const dispatchers = GLOBAL_DISPATCHERS.map((symbol) => Reflect.get(globalThis, symbol));
  restore();
  return dispatchers;
}

/** Writes `10.0.0.0/8` as `10.0.0.0-10.255.255.255`, the only form that node:http knows. */
function cidrToRange(entry: string): string {
  const [, address, prefix] = /^([\d.]+)\/(\d+)$/.exec(entry) ?? [];
  if (address === undefined) return entry;
  const last = address
    .split('.')
    .map((byte, i) => Number(byte) | (0xff >> Math.min(8, Math.max(0, Number(prefix) - 8 * i))));
  return `${address}-${last.join('.')}`;
}
