import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Ailment } from '../../../roles/operator/doctor.ts';
import type { Platform } from '../../../roles/ports/platform.ts';
import type { Config } from '../../config/config.ts';
import { urlOf } from '../../model/addresses.ts';
import { proxyFor } from '../../network/process-wide.ts';
import { credentialsOf, type NetworkProblem, PROXY_VARIABLES, processNetwork } from '../../network/settings.ts';

/** Names the proxies, and which of the configured servers are reached through one. */
export async function proxy(config: Config, platform: Platform): Promise<string> {
  refuseUnusable('proxy');
  const { proxies } = processNetwork();
  const given = (['https:', 'http:'] as const).flatMap((protocol) => {
    const url = proxies[protocol];
    if (url === undefined) return [];
    return [`${PROXY_VARIABLES[protocol]} ${url.origin}${credentialsOf(url) === undefined ? '' : ' with a password'}`];
  });
  if (given.length === 0) return 'none: HTTPS_PROXY and HTTP_PROXY are not set';
  const servers = await Promise.all(
    serversOf(config, platform).map(async (url) => ({ url, via: await proxyFor(url) })),
  );
  const list = (how: string, isProxied: boolean) => {
    const hosts = servers.filter(({ via }) => (via !== undefined) === isProxied).map(({ url }) => url.host);
    return hosts.length === 0 ? [] : [`${how}: ${[...new Set(hosts)].join(', ')}`];
  };
  return [...given, ...list('proxied', true), ...list('direct', false)].join('; ');
}

export function authorities(): string {
  refuseUnusable('authorities');
  const given = processNetwork().caFiles.map(
    ({ variable, path, certificates }) => `, and ${certificates.length} in ${path} (${variable})`,
  );
  return `the CAs of Node and of the system${given.join('')}`;
}

/** Shorter than the limit of a check, so that git has ended by then. */
const GIT_MS = 15_000;

/** git has its own TLS and proxy code, and may ask another host than the API. Any answer of that host will do. */
export async function git({ node }: Config, { addresses }: Platform): Promise<string> {
  const { Git } = await import('../../workspace/git.ts');
  const url = new URL(`${addresses.siteUrl}/`);
  const home = await mkdtemp(join(node.dataDir, 'doctor-'));
  const signal = AbortSignal.timeout(GIT_MS);
  const fix = `Give git the same access to ${url.host} as the API client (proxy, CAs): code search and changes need it.`;
  try {
    const protocol = url.protocol === 'http:' ? 'http' : 'https';
    const program = new Git({ home, gitDir: join(home, 'git'), workTree: home, protocol });
    const { isUnreached, problem } = await program.attempt(['ls-remote', url.href], { signal });
    if (isUnreached) throw new Ailment(problem, fix);
    return `${url.host} is reachable`;
  } catch (error) {
    throw signal.aborted ? new Ailment(`${url.host} timed out after ${GIT_MS / 1_000} s`, fix) : error;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

/** A warning only: the node may not need the variable, and the checks of its servers fail if it does. */
function refuseUnusable(topic: NetworkProblem['topic']): void {
  const problems = processNetwork().problems.filter((each) => each.topic === topic);
  if (problems.length === 0) return;
  const all = (part: 'problem' | 'fix', between: string) => problems.map((each) => each[part]).join(between);
  throw new Ailment(all('problem', '; '), `${all('fix', ' ')} Then restart the node.`, { isMild: true });
}

function serversOf({ model, embeddings, discord, overlay }: Config, { addresses, client }: Platform): readonly URL[] {
  const providers = [...((model.apiKey ?? model.baseUrl) ? [model] : []), ...model.providers];
  const urls = [
    ...(client ? [addresses.apiUrl, addresses.siteUrl] : []),
    ...providers.map((provider) => urlOf(provider, '').href),
    embeddings.enabled === 'on' ? embeddings.baseUrl : undefined,
    discord.token && discord.baseUrl,
    overlay.headscale,
  ];
  return urls.flatMap((url) => URL.parse(url ?? '') ?? []);
}
