import { MeshError } from '#protocols/errors.ts';
import { parseRepositoryName, toForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { repositoryKey } from '#protocols/repositories/repository-pattern.ts';
import { toSiteUrl } from '../../../../adapters/forges/github/addresses.ts';
import { isLoopback } from '../../../../adapters/network/proxy-router.ts';
import type { Settings } from '../../../../node/config/config.ts';
import type { LoadedSettings } from '../../../../node/config/load.ts';
import { onlyLends } from '../../../../node/config/only-lends.ts';
import { listEnabledWrites } from '../../../../node/config/sections/effects.ts';
import { MAX_POLLED_REPOSITORIES } from '../../../../node/config/sections/poll.ts';
import { detectForge } from '../../../offline/setup.ts';
import { getList, getString, isOn, usageError } from '../../args.ts';
import type { InitContext } from './context.ts';
import type { Changes } from './edit-yaml.ts';
import { GITHUB_SITE, parseRepositories, parseWebUrl, type Repositories } from './repository-address.ts';

export const FORGE_NAMES = { github: 'GitHub', gitea: 'Gitea' } as const;
export type ForgeKind = keyof typeof FORGE_NAMES;

const FORGE_OPTIONS = ['repository', 'forge', 'token-file', 'effects', 'webhook-url', 'poll', 'poll-interval'];

interface ForgeTarget extends Repositories {
  readonly forge: ForgeKind;
  /** The node already has a credential for it. */
  readonly isConnected: boolean;
}

export interface ForgePlan extends ForgeTarget {
  /** Undefined if webhooks stay as they are. */
  readonly webhookUrl: string | undefined;
  readonly polls: boolean;
  /** The URL of the forge, if it is new. */
  readonly address: Changes;
  /** Includes the repositories to poll. Only valid together with a credential. */
  readonly changes: Changes;
}

export function listConnectedForges({ settings, sources }: LoadedSettings, isService: boolean): ForgeKind[] {
  const { github, gitea, effects } = settings;
  // The GITHUB_TOKEN of a shell is usually its user's, and meant for other programs.
  const isIntended = isService || (gitea.token === undefined && listEnabledWrites(effects).length > 0);
  const hasToken = github.token !== undefined && (isIntended || sources.get('github.token')?.from === 'file');
  return [...(github.app || hasToken ? ['github' as const] : []), ...(gitea.token ? ['gitea' as const] : [])];
}

export function receivesAlerts({ ingest }: Settings): boolean {
  return ingest.alertmanager.secrets.length + ingest.grafana.secrets.length > 0;
}

/** Whether the node has a source of work: a forge, alerts or partners. */
export function isSetUp(loaded: LoadedSettings, isService: boolean): boolean {
  const { settings } = loaded;
  return listConnectedForges(loaded, isService).length > 0 || receivesAlerts(settings) || onlyLends(settings);
}

/**
 * Plans the setup of the forge of the given repositories or, without any, of the connected forges. Returns no plan if this
 * run is only about alerts or partners.
 */
export async function planForges(
  context: InitContext,
  settings: Settings,
  connected: readonly ForgeKind[],
): Promise<ForgePlan[]> {
  const { args } = context;
  const known = connected.filter((forge) => forge === (getString(args, 'forge') ?? forge));
  const isAboutForge = FORGE_OPTIONS.some((option) => getList(args, option).length > 0);
  const hasOtherWork = connected.length === 0 && (receivesAlerts(settings) || onlyLends(settings));
  if (!isAboutForge && (isOn(args, 'alerts') || isOn(args, 'lend') || hasOtherWork)) return [];
  if (getList(args, 'repository').length > 0 || known.length === 0) {
    const target = await askTarget(context, settings, connected, !isAboutForge);
    return target ? [await planDelivery(context, settings, target)] : [];
  }
  if (known.length > 1 && args['token-file'] !== undefined)
    throw usageError(
      'two forges are connected: use --forge github or --forge gitea to select the one that the token is for',
    );
  const plans: ForgePlan[] = [];
  for (const forge of known) {
    const target = { forge, siteUrl: findSiteUrl(settings, forge) ?? '', repositories: listPolled(settings, forge) };
    plans.push(await planDelivery(context, settings, { ...target, isConnected: true }));
  }
  return plans;
}

/** Returns the names of the repositories inside the mesh. */
export function toMeshNames({ forge, siteUrl, repositories }: ForgeTarget): string[] {
  return repositories.map((name) => (forge === 'github' ? name : `${toForgeHost(siteUrl)}/${name}`));
}

async function askTarget(
  { args, questions, signal }: InitContext,
  settings: Settings,
  connected: readonly ForgeKind[],
  isOptional: boolean,
): Promise<ForgeTarget | undefined> {
  const named = getString(args, 'forge');
  const home = (named ?? connected[0]) === 'gitea' ? 'gitea' : 'github';
  const answered = await questions.ask({
    option: 'repository',
    text: `Repository (OWNER/NAME on ${FORGE_NAMES[home]}, or a URL${isOptional ? '; or none, for only alerts' : ''})`,
    parse: (answer) =>
      isOptional && answer === 'none' ? undefined : parseRepositories(answer, findSiteUrl(settings, home)),
  });
  if (answered === undefined) return undefined;
  const { siteUrl, repositories } = answered;
  const kinds = ['gitea', 'github'] as const;
  const forge =
    kinds.find((kind) => findSiteUrl(settings, kind) === siteUrl && kind === (named ?? kind)) ??
    (named === undefined ? await detectForge(siteUrl, signal) : undefined) ??
    (await questions.choose({ option: 'forge', text: `Type of forge at ${siteUrl}` }, kinds));
  const isConnected = connected.includes(forge);
  const current = findSiteUrl(settings, forge);
  if (isConnected && current !== siteUrl) {
    const problem = `this node is already connected to ${FORGE_NAMES[forge]} at ${current}, and supports only one ${FORGE_NAMES[forge]} server`;
    throw new MeshError('setup-failed', {
      problem,
      fix: `To change servers, remove ${forge}, effects and ingest.poll from the configuration.`,
    });
  }
  return { forge, siteUrl, repositories, isConnected };
}

async function planDelivery(
  { args, questions, files }: InitContext,
  settings: Settings,
  target: ForgeTarget,
): Promise<ForgePlan> {
  const { forge, siteUrl, repositories } = target;
  const { secrets, path } = settings.ingest[forge];
  const wasPolling = listPolled(settings, forge).length > 0;
  const hadWebhook = target.isConnected && secrets.length > 0;
  const isSettled = args['webhook-url'] === undefined && (isOn(args, 'poll') || wasPolling || hadWebhook);
  const webhookUrl = isSettled
    ? undefined
    : await questions.ask({
        option: 'webhook-url',
        text: `Webhook URL at which ${FORGE_NAMES[forge]} reaches ${files.cluster ? 'the cluster' : 'this machine'} (or none, to poll instead)`,
        fallback: 'none',
        parse: (answer) => (answer === 'none' ? undefined : parseWebhookUrl(answer, path, siteUrl)),
      });
  // Gitea sends each webhook only once, and Forgejo none for commit statuses.
  const pollsToo =
    forge === 'gitea' && repositories.length > 0 && listPolledAfter(settings, target).length <= MAX_POLLED_REPOSITORIES;
  const polls = isOn(args, 'poll') || pollsToo || (webhookUrl === undefined && (wasPolling || !hadWebhook));
  const isApp = forge === 'github' && settings.github.app !== undefined;
  if (repositories.length === 0 && (polls || (webhookUrl !== undefined && !isApp)))
    throw usageError(`no repository is specified: run ${files.command} ${siteUrl}/OWNER/NAME`);
  const site = forge === 'gitea' ? { 'gitea.url': siteUrl } : { 'github.baseUrl': toApiUrl(siteUrl) };
  const address = findSiteUrl(settings, forge) === siteUrl ? {} : site;
  return {
    ...target,
    webhookUrl,
    polls,
    address,
    changes: { ...address, ...(polls && planPolling(settings, target)) },
  };
}

function planPolling(settings: Settings, target: ForgeTarget): Changes {
  const polled = listPolledAfter(settings, target);
  return polled.length === settings.ingest.poll.repositories.length ? {} : { 'ingest.poll.repositories': polled };
}

function listPolledAfter({ ingest: { poll } }: Settings, target: ForgeTarget): string[] {
  const added = toMeshNames(target).filter(
    (name) => !poll.repositories.map(repositoryKey).includes(repositoryKey(name)),
  );
  return [...poll.repositories, ...added];
}

function parseWebhookUrl(answer: string, path: string, siteUrl: string): string {
  const url = parseWebUrl(answer);
  if (url === undefined) throw usageError('expected a webhook URL like https://hooks.example.com');
  if (siteUrl === GITHUB_SITE && isLoopback(url))
    throw usageError(`GitHub cannot reach ${url.host}: use a public webhook URL, or none to poll instead`);
  const folder = url.pathname.replace(/\/+$/, '');
  return `${url.origin}${folder.endsWith(path) ? folder : folder + path}`;
}

function findSiteUrl({ github, gitea }: Settings, forge: ForgeKind): string | undefined {
  return forge === 'github' ? toSiteUrl(github.baseUrl) : gitea.url?.replace(/\/+$/, '');
}

/** GitHub's cloud offerings serve their API from a separate host. */
function toApiUrl(siteUrl: string): string {
  const isCloud = siteUrl === GITHUB_SITE || siteUrl.endsWith('.ghe.com');
  return isCloud ? siteUrl.replace('://', '://api.') : `${siteUrl}/api/v3`;
}

function listPolled({ ingest }: Settings, forge: ForgeKind): string[] {
  return ingest.poll.repositories
    .filter((name) => (parseRepositoryName(name).host === undefined) === (forge === 'github'))
    .map(withoutHost);
}
