import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { readAlertLabels } from '#roles/policy/alerts.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { RolloutSchema } from '../cluster/rollouts/rollout.ts';
import { quote } from '../context/prompts/subject.ts';
import { listRecentChanges } from '../repository/recent-changes.ts';
import { findAlertRepository, type MeshView } from './alert-repository.ts';

export const LOOK_BACK_DAYS = 7;
const SHOWN_SHA_DIGITS = 10;

/** Labels that may name a service. All are used, because some name only the exporter of the metric. */
const SERVICE_LABELS = ['service', 'app', 'deployment', 'statefulset', 'container'];
const ENVIRONMENT_LABELS = ['environment', 'env', 'namespace'];

/** A deployment in one of these states has not touched its environment. */
export const IDLE_STATES: ReadonlySet<string | undefined> = new Set([
  undefined,
  'queued',
  'pending',
  'waiting',
  'inactive',
]);

type Deployment = MeshEvent & { readonly data: { readonly deployment: NonNullable<MeshEvent['data']['deployment']> } };

export const LastDeploymentSchema = z.object({
  /** For the model and for people. */
  cameBefore: z.string().optional(),
  /** Absent if no deployment was found, and empty if the commit that it replaced is unknown. */
  deployments: z.array(RolloutSchema).optional(),
});
export type LastDeployment = z.infer<typeof LastDeploymentSchema>;

/**
 * Describes the forge's last deployment before an alert, with the commit that it replaced. It names no pull request,
 * because the newest of a deployment is no likelier a cause than the others.
 * @returns an empty text if there is nothing to report: in a mesh that receives no deployments, finding none means nothing
 */
export async function describeLastDeployment(
  event: MeshEvent,
  clusters: readonly string[],
  parts: EventHistoryParts & MeshView,
): Promise<LastDeployment> {
  const labels = readAlertLabels(event);
  const repository = findAlertRepository(event, parts);
  const services = listServices(labels);
  const until = Date.parse(event.time);
  const recent = await listRecentChanges({ repository, since: until - LOOK_BACK_DAYS * DAY_MS, until }, parts);
  if (!recent.hasDeployments) return { cameBefore: '' };
  if (repository === undefined && services.length === 0)
    return { cameBefore: 'The last deployment is unknown: the alert names no repository or service.' };
  const changes = recent.changes.filter((change) => repository !== undefined || isOfService(change.event, services));
  const places = [...ENVIRONMENT_LABELS.flatMap((name) => labels.get(name) ?? []), ...clusters];
  const deployment = chooseDeployment(changes.map((change) => change.event).filter(isDeployment), places);
  if (deployment !== undefined) {
    const was = await findReplaced(deployment, parts);
    const steps = was === undefined ? [] : [{ was: shorten(was), is: shorten(deployment.data.deployment.sha) }];
    return {
      cameBefore: formatDeployment(deployment, was, until),
      deployments: was ? [{ steps, isNewest: true }] : [],
    };
  }
  const span = recent.isCut ? 'in the most recent events' : `in the ${LOOK_BACK_DAYS} days before the alert`;
  return { cameBefore: `Found no deployment of ${repository ?? quote(services.join(', '))} ${span}.` };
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

export function isDeployment(event: MeshEvent): event is Deployment {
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

/** Returns the commit of the previous stored success, however old. GitHub sends no webhook when one becomes inactive. */
async function findReplaced(
  { repository, time, data: { deployment } }: Deployment,
  parts: EventHistoryParts,
): Promise<string | undefined> {
  const { changes } = await listRecentChanges({ repository, since: 0, until: Date.parse(time) - 1 }, parts);
  return changes
    .flatMap(({ event }) => event.data.deployment ?? [])
    .find(
      ({ environment, sha, state }) =>
        environment === deployment.environment && sha !== deployment.sha && state === 'success',
    )?.sha;
}

function formatDeployment({ repository, time, data }: Deployment, replaced: string | undefined, until: number): string {
  const { sha, environment, state } = data.deployment;
  const outcome = state === 'success' ? '' : ` (${state})`;
  const age = formatAge(until - Date.parse(time));
  const before = replaced === undefined ? '' : `, replacing ${shorten(replaced)}`;
  return `Last deployment: ${repository} at ${shorten(sha)} to ${quote(environment)}${outcome}, ${age} earlier${before}.`;
}

function formatAge(ms: number): string {
  if (ms < 2 * HOUR_MS) return `${Math.max(0, Math.round(ms / MINUTE_MS))} min`;
  return ms < 2 * DAY_MS ? `${Math.round(ms / HOUR_MS)} h` : `${Math.round(ms / DAY_MS)} days`;
}

function shorten(sha: string): string {
  return sha.slice(0, SHOWN_SHA_DIGITS);
}
