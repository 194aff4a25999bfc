import type { PreparedJob } from '#agents/runs/controller/start-job.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { getCaBundle } from '../../adapters/network/authorities.ts';
import { buildProxyVariables } from '../../adapters/network/child-variables.ts';
import { isLoopback, LOCAL_NETWORK, LOOPBACK } from '../../adapters/network/proxy-router.ts';
import { decodeCredentials, type NetworkSettings } from '../../adapters/network/settings.ts';

export interface JobNetwork {
  readonly settings: NetworkSettings;
  readonly gatewayUrl: string;
  /** URL of the remote tools. */
  readonly toolsUrl: string | undefined;
  /** The run's token. */
  readonly token: string;
  /** The job runs on another machine. */
  readonly isRemote: boolean;
  proxyFor(destination: URL): Promise<URL | undefined>;
}

/** Whether jobs can use a proxy only through the relay of the model gateway. */
export function needsRelay(proxy: URL | undefined, isRemote: boolean): boolean {
  return proxy !== undefined && (decodeCredentials(proxy) !== undefined || (isRemote && isLoopback(proxy)));
}

/** Gives a job the node's proxies and certificate authorities. A run that names a proxy of its own keeps it. */
export async function withNetwork(job: PreparedJob, network: JobNetwork): Promise<PreparedJob> {
  const authorities = getCaBundle(network.settings);
  const names = [...Object.keys(job.env), ...job.envFromSecrets.map(({ name }) => name)];
  const hasOwnProxy = names.some((name) => /^https?_proxy$/i.test(name));
  const variables = Object.entries(hasOwnProxy ? {} : await createProxyVariables(job, network));
  const pickVariables = (isSecret: boolean) =>
    Object.fromEntries(variables.filter(([, v]) => v.includes('@') === isSecret));
  return {
    ...job,
    env: { ...job.env, ...pickVariables(false) },
    secrets: { ...job.secrets, ...pickVariables(true) },
    ...omitUndefined({ authorities }),
  };
}

async function createProxyVariables({ env }: PreparedJob, network: JobNetwork): Promise<Record<string, string>> {
  const { settings, gatewayUrl, toolsUrl, token, isRemote } = network;
  const { 'https:': secure, 'http:': plain } = settings.proxies;
  const gateway = URL.parse(gatewayUrl);
  if (gateway === null || (secure ?? plain) === undefined) return {};
  const relay = Object.assign(new URL(gateway.origin), { username: 'run', password: token });
  const proxies = {
    'https:': needsRelay(secure, isRemote) ? relay : secure,
    // The relay only opens tunnels, which plain HTTP does not use.
    'http:': needsRelay(plain, isRemote) ? undefined : plain,
  };
  // Other programs do not resolve a name to see whether it is on the local network.
  const direct = [gateway];
  for (const url of [env.REPO_URL, env.PLATFORM_URL, toolsUrl].flatMap((each) => URL.parse(each ?? '') ?? [])) {
    if (url.protocol.startsWith('http') && (await network.proxyFor(url)) === undefined) direct.push(url);
  }
  return buildProxyVariables(proxies, [
    ...settings.noProxy,
    ...((env.no_proxy ?? env.NO_PROXY)?.match(/[^\s,]+/g) ?? []),
    ...(settings.isLocalDirect ? LOCAL_NETWORK : LOOPBACK),
    ...direct.map(({ hostname }) => hostname.replace(/^\[|\]$/g, '')),
  ]);
}
