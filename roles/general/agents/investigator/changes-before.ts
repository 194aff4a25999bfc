import { errorMessage } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { readAlertLabels, readAlertRepository } from '../../../policy/alerts.ts';
import type { ForgePullRequest } from '../../../ports/forge/forge.ts';
import { listRecentChanges } from '../../../replica/queries/recent-changes.ts';
import { quote } from '../../prompts/subject.ts';
import { runWithTimeout } from '../../workflow/analysis.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import type { InvestigatorParts } from './parts.ts';

export const LOOK_BACK_DAYS = 7;
const FORGE_TIMEOUT_MS = 10_000;

/** Labels that may name a service. All are used, because some name only the exporter of the metric. */
const SERVICE_LABELS = ['service', 'app', 'deployment', 'statefulset', 'container'];
const ENVIRONMENT_LABELS = ['environment', 'env', 'namespace'];

/** A deployment in one of these states has not touched its environment. */
const IDLE_STATES: ReadonlySet<string | undefined> = new Set([undefined, 'queued', 'pending', 'waiting', 'inactive']);

type Deployment = MeshEvent & { readonly data: { readonly deployment: NonNullable<MeshEvent['data']['deployment']> } };
type Pull = Pick<ForgePullRequest, 'number' | 'title' | 'url'>;

/**
 * Describes the deployment and pull request that preceded an alert. Found by code, so that no model can invent them.
 * @returns an empty text if there is nothing to report: in a mesh that receives no deployments, finding none means nothing
 */
export async function describeChangesBefore(
  { event, signal }: Pick<TaskContext, 'event' | 'signal'>,
  clusters: readonly string[],
  parts: InvestigatorParts,
): Promise<string> {
  const labels = readAlertLabels(event);
  const repository = readAlertRepository(event);
  const services = listServices(labels);
  const until = Date.parse(event.time);
  const recent = await listRecentChanges({ repository, since: until - LOOK_BACK_DAYS * DAY_MS, until }, parts);
  if (repository === undefined && services.length === 0)
    return recent.hasDeployments ? 'Preceding changes are unknown: the alert names no repository or service.' : '';
  const changes = recent.changes.filter((change) => repository !== undefined || isOfService(change.event, services));
  const places = [...ENVIRONMENT_LABELS.flatMap((name) => labels.get(name) ?? []), ...clusters];
  const deployment = chooseDeployment(changes.map((change) => change.event).filter(isDeployment), places);
  const merges = changes.filter(({ kind }) => kind === 'merge').map((change) => change.event);
  if (deployment !== undefined) {
    const pull = await describePull(deployment, merges, signal, parts);
    return `Preceding change: ${formatDeployment(deployment, until)}${pull}`;
  }
  const lastMerge = formatLastMerge(merges, until);
  if (!recent.hasDeployments) return lastMerge ?? '';
  const span = recent.isCut ? 'in the most recent events' : `in the ${LOOK_BACK_DAYS} days before the alert`;
  const none = `Found no deployment of ${repository ?? quote(services.join(', '))} ${span}`;
  return lastMerge === undefined ? `${none}, and no merge.` : `${none}. ${lastMerge}`;
}

/** `job` names a scrape job, which is often not a service, so it is the last resort. */
function listServices(labels: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const named = new Set(SERVICE_LABELS.flatMap((name) => labels.get(name) ?? []));
  return named.size > 0 ? [...named] : (labels.get('job') ?? []);
}

/** Whole words only: `api` is in `billing-api`, not in `rapid`. */
function isOfService({ repository, data }: MeshEvent, services: readonly string[]): boolean {
  const toWords = (name: string) => `-${name.toLowerCase().replaceAll(/[^\p{L}\p{N}]+/gu, '-')}-`;
  const names = [repository.split('/').at(-1) ?? '', data.deployment?.environment ?? ''].map(toWords);
  return services.some((service) => names.some((name) => name.includes(toWords(service))));
}

function isDeployment(event: MeshEvent): event is Deployment {
  return event.data.deployment !== undefined && !IDLE_STATES.has(event.data.deployment.state);
}

/** Prefers the latest deployment to an environment that the alert names, then to production, over previews. */
function chooseDeployment(deployments: readonly Deployment[], places: readonly string[]): Deployment | undefined {
  const named = new Set(places.map((place) => place.toLowerCase()));
  return (
    deployments.find(({ data }) => named.has(data.deployment.environment.toLowerCase())) ??
    deployments.find(({ data }) => data.deployment.production === true || /^prod/i.test(data.deployment.environment)) ??
    deployments[0]
  );
}

function formatDeployment({ repository, time, data: { deployment } }: Deployment, until: number): string {
  const { sha, environment, state } = deployment;
  const outcome = state === 'success' ? '' : ` (${state})`;
  const age = formatAge(until - Date.parse(time));
  return `deployment of ${repository} at ${sha.slice(0, 7)} to ${quote(environment)}${outcome}, ${age} earlier`;
}

/** Only the forge can map a commit to its pull request. Falls back to the last merge, labelled as such. */
async function describePull(
  { repository, time, data }: Deployment,
  merges: readonly MeshEvent[],
  signal: AbortSignal,
  { forge, runtime }: InvestigatorParts,
): Promise<string> {
  const { sha } = data.deployment;
  const limits = { ms: FORGE_TIMEOUT_MS, signal, late: (problem: string) => new Error(problem) };
  const listed = await (
    forge && runWithTimeout((within) => forge.pullRequestsOf({ repository, sha }, within), limits, runtime)
  )?.catch((error: unknown) => {
    runtime.log.warn(
      { repository, problem: errorMessage(error) },
      'cannot find the pull request of a deployment; using the last known merge instead',
    );
  });
  const merged = listed?.items.filter((pull) => pull.merged) ?? [];
  const own = merged.find(({ mergeSha }) => mergeSha === sha) ?? merged[0];
  if (own !== undefined) return `, with ${formatPull(own)}`;
  const last = merges.find((merge) => merge.repository === repository && Date.parse(merge.time) <= Date.parse(time));
  return last?.data.pullRequest ? `. Last merged before that: ${formatPull(last.data.pullRequest)}` : '.';
}

function formatLastMerge([merge]: readonly MeshEvent[], until: number): string | undefined {
  const pull = merge?.data.pullRequest;
  return pull && `Last merged, ${formatAge(until - Date.parse(merge.time))} earlier: ${formatPull(pull)}`;
}

function formatPull({ number, title, url }: Pull): string {
  return `pull request #${number} ${quote(title)} ${url}`.trim();
}

function formatAge(ms: number): string {
  if (ms < 2 * HOUR_MS) return `${Math.max(0, Math.round(ms / MINUTE_MS))} min`;
  return ms < 2 * DAY_MS ? `${Math.round(ms / HOUR_MS)} h` : `${Math.round(ms / DAY_MS)} days`;
}
