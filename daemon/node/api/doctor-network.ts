import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { assertNoFailures, CheckFailure } from '#operator/doctor.ts';
import type { Platform } from '#roles/ports/forge/platform.ts';
import { buildProviderUrl } from '../../adapters/model/addresses.ts';
import { resolveProxy } from '../../adapters/network/process-wide.ts';
import {
  decodeCredentials,
  getProcessNetwork,
  type NetworkProblem,
  PROXY_VARIABLES,
} from '../../adapters/network/settings.ts';
import type { Config } from '../config/config.ts';

/** Names the proxies, and which of the configured servers are reached through one. */
export async function checkProxy(config: Config, forges: readonly Platform[]): Promise<string> {
  assertUsable('proxy');
  const { proxies } = getProcessNetwork();
  const configured = (['https:', 'http:'] as const).flatMap((protocol) => {
    const url = proxies[protocol];
    if (url === undefined) return [];
    return [
      `${PROXY_VARIABLES[protocol]} ${url.origin}${decodeCredentials(url) === undefined ? '' : ' with a password'}`,
    ];
  });
  if (configured.length === 0) return 'none: HTTPS_PROXY and HTTP_PROXY are not set';
  const servers = await Promise.all(
    listServerUrls(config, forges).map(async (url) => ({ url, via: await resolveProxy(url) })),
  );
  const list = (label: string, isProxied: boolean) => {
    const hosts = servers.filter(({ via }) => (via !== undefined) === isProxied).map(({ url }) => url.host);
    return hosts.length === 0 ? [] : [`${label}: ${[...new Set(hosts)].join(', ')}`];
  };
  return [...configured, ...list('proxied', true), ...list('direct', false)].join('; ');
}

export function checkAuthorities(): string {
  assertUsable('authorities');
  const extraFiles = getProcessNetwork().caFiles.map(
    ({ variable, path, certificates }) => `, and ${certificates.length} in ${path} (${variable})`,
  );
  return `the CAs of Node and of the system${extraFiles.join('')}`;
}

/** Shorter than the timeout of a check, so that git has exited by then. */
const GIT_TIMEOUT_MS = 15_000;

/** git has its own TLS and proxy code, and may use another host than the API. Any response from that host passes. */
export async function checkGit({ node }: Config, { addresses }: Platform): Promise<string> {
  const { Git } = await import('../../adapters/git/git.ts');
  const url = new URL(`${addresses.siteUrl}/`);
  const home = await mkdtemp(join(node.dataDir, 'doctor-'));
  const signal = AbortSignal.timeout(GIT_TIMEOUT_MS);
  const fix = `Give git the same access to ${url.host} as the API client (proxy, CAs): code search and changes need it.`;
  try {
    const protocol = url.protocol === 'http:' ? 'http' : 'https';
    const program = new Git({ home, gitDir: join(home, 'git'), workTree: home, protocol });
    const { isUnreached, problem } = await program.attempt(['ls-remote', url.href], { signal });
    if (isUnreached) throw new CheckFailure(problem, fix);
    return `${url.host} is reachable`;
  } catch (error) {
    throw signal.aborted ? new CheckFailure(`${url.host} timed out after ${GIT_TIMEOUT_MS / 1_000} s`, fix) : error;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

/** A warning only: the node may not need the variable, and the checks of its servers fail if it does. */
function assertUsable(topic: NetworkProblem['topic']): void {
  const problems = getProcessNetwork().problems.filter((each) => each.topic === topic);
  const options = { isWarning: true };
  assertNoFailures(
    problems.map((each) => new CheckFailure(each.problem, `${each.fix} Then restart the node.`, options)),
  );
}

function listServerUrls(
  { model, embeddings, slack, discord, overlay }: Config,
  forges: readonly Platform[],
): readonly URL[] {
  const providers = [...((model.apiKey ?? model.baseUrl) ? [model] : []), ...model.providers];
  const urls = [
    ...forges.flatMap(({ addresses }) => [addresses.apiUrl, addresses.siteUrl]),
    ...providers.map((provider) => buildProviderUrl(provider, '').href),
    embeddings.enabled === 'on' ? embeddings.baseUrl : undefined,
    slack.token && slack.baseUrl,
    discord.token && discord.baseUrl,
    overlay.headscale,
  ];
  return urls.flatMap((url) => URL.parse(url ?? '') ?? []);
}
