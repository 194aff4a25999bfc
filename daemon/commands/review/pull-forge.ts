import { join } from 'node:path';
import packageJson from '#package.json' with { type: 'json' };
import { MeshError } from '#protocols/errors.ts';
import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { GitAuth, PlatformClient } from '#roles/ports/forge/platform.ts';
import { toSiteUrl } from '../../adapters/forges/github/addresses.ts';
import { GitDiffs } from '../../adapters/git/diffs/git-diffs.ts';
import type { GitCredentialProvider } from '../../adapters/git/origin/forge-origin.ts';
import type { Config } from '../../node/config/config.ts';
import type { TargetParts } from './target.ts';

/** GitHub writes `pull`, Gitea `pulls`. */
const PULL_PATH = /^(?<site>.*?)\/(?<repository>[\w.-]+\/[\w.-]+)\/(?<word>pulls?)\/(?<number>[1-9]\d{0,8})(?:\/.*)?$/;
const REPOSITORY_PATH = /^(?<site>.*)\/(?<repository>[\w.-]+\/[\w.-]+?)(?:\.git)?\/?$/;

interface PullAddress {
  readonly siteUrl: string;
  readonly at: IssueRef;
}

export interface PullForge extends PullAddress {
  readonly client: PlatformClient;
  readonly isAnonymous: boolean;
}

/**
 * Connects to the forge of a pull request. A token is sent only to its configured server, whatever the URL says.
 * @throws MeshError `usage`
 */
export async function connectToPull(text: string, parts: TargetParts): Promise<PullForge> {
  const url = URL.parse(/^[\w.-]+\.\w+\//.test(text) ? `https://${text}` : text);
  const { site, repository, word, number } = PULL_PATH.exec(url ? `${url.origin}${url.pathname}` : '')?.groups ?? {};
  if (site === undefined || repository === undefined) {
    const example = `${toSiteUrl(parts.config.github.baseUrl)}/OWNER/NAME/pull/7`;
    const fix = `Pass a URL such as ${example}. To review a local branch, check it out and pass the branch to compare it with, such as --base main.`;
    throw new MeshError('usage', { problem: `${text} is not a pull request URL` }, { fix });
  }
  const connect = word === 'pulls' ? connectToGitea : connectToGitHub;
  return connect(text, { siteUrl: site, at: { repository, number: Number(number) } }, parts);
}

/** The same for the URL of a repository, which does not show its kind of forge. */
export async function connectToRepository(text: string, parts: TargetParts): Promise<PullForge> {
  const url = URL.parse(text);
  const { site, repository } = REPOSITORY_PATH.exec(url ? `${url.origin}${url.pathname}` : '')?.groups ?? {};
  const { gitea, github } = parts.config;
  const sites = [toSiteUrl(github.baseUrl), ...(gitea.url ? [gitea.url.replace(/\/+$/, '')] : [])];
  const known = sites.findLastIndex((each) => URL.parse(each)?.href === URL.parse(site ?? '')?.href);
  if (site === undefined || repository === undefined || known === -1) {
    const fix = `Pass a URL such as ${sites.map((each) => `${each}/OWNER/NAME`).join(' or ')}.`;
    throw new MeshError('usage', { problem: `${text} is not a repository on a configured forge` }, { fix });
  }
  return (known === 0 ? connectToGitHub : connectToGitea)(
    text,
    { siteUrl: site, at: { repository, number: 1 } },
    parts,
  );
}

/** GitHub rejects an empty password, even for a public repository. */
export function toReadCredentials(git: GitAuth, isAnonymous: boolean): GitCredentialProvider {
  return async (repository) => (isAnonymous ? undefined : git.credentials(repository, 'read'));
}

async function connectToGitHub(text: string, address: PullAddress, parts: TargetParts): Promise<PullForge> {
  const { github } = parts.config;
  const siteUrl = toSiteUrl(github.baseUrl);
  if (address.siteUrl.replace('://www.', '://') !== siteUrl) {
    const fix =
      'Set github.baseUrl in mindmesh.yaml, or GITHUB_API_URL, to the API URL of that server: https://HOST/api/v3.';
    throw new MeshError('usage', { problem: `${text} is not on the configured GitHub server ${siteUrl}` }, { fix });
  }
  const { createPlatformClient } = await import('../../adapters/forges/github/platform-client.ts');
  const isAnonymous = github.token === undefined && github.app === undefined;
  const options = { github, effects: allowReviews(parts.config), sweptHooks: [] };
  return { ...address, siteUrl, isAnonymous, client: createPlatformClient(options, toClientParts(parts, isAnonymous)) };
}

async function connectToGitea(text: string, { siteUrl, at }: PullAddress, parts: TargetParts): Promise<PullForge> {
  const { gitea } = parts.config;
  const { createGiteaPlatform } = await import('../../adapters/forges/gitea/platform.ts');
  const isConfigured = URL.parse(gitea.url ?? '')?.href.replace(/\/+$/, '') === siteUrl;
  const options = { gitea: { ...gitea, url: siteUrl }, effects: allowReviews(parts.config) };
  const { client } = isConfigured ? await createGiteaPlatform(options, toClientParts(parts, false)) : {};
  if (client === undefined) {
    const fix = `Set gitea.url to ${siteUrl} and set gitea.token in the configuration file, or run \`mindmesh init\`.`;
    throw new MeshError('usage', { problem: `no token is configured for the Gitea server of ${text}` }, { fix });
  }
  return { siteUrl, at: { ...at, repository: `${toForgeHost(siteUrl)}/${at.repository}` }, isAnonymous: false, client };
}

function toClientParts({ dir, runtime, learnSecret }: TargetParts, isAnonymous: boolean) {
  const createDiffs = (baseUrl: string, git: GitAuth) =>
    new GitDiffs(
      { dir: join(dir, 'diffs'), baseUrl },
      { credentials: toReadCredentials(git, isAnonymous), clock: runtime },
    );
  return { runtime, version: packageJson.version, learnSecret, createDiffs };
}

/** `--post` allows a review and its summary, and nothing else that a node may write. */
function allowReviews({ effects }: Config): Config['effects'] {
  const reviews = effects.reviews === 'off' ? 'on' : effects.reviews;
  return {
    ...effects,
    comments: 'on',
    reviews,
    labels: 'off',
    issues: 'off',
    checks: 'off',
    pullRequests: 'off',
    merges: 'off',
  };
}
