import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Health } from '#protocols/presence.ts';
import { MIN_CATCH_UP_MS, type RouteSchedule } from '#protocols/work/cron.ts';
import type { FilePolicy } from '../../adapters/orgs/file-policy.ts';
import type { Config } from '../config/config.ts';

/** Returns digests of what all orchestrators of an org must agree on; undefined on other nodes. */
export function digestSharedSettings(
  config: Config,
  { rules }: Pick<FilePolicy, 'rules'>,
  routes = digestRoutes(config),
): Health['settings'] {
  if (!config.node.roles.includes('orchestrator')) return undefined;
  // Each node may reach a partner at other addresses.
  const orgs = Object.fromEntries([...rules].map(([name, { addresses: _, ...policy }]) => [name, policy]));
  const { incidents, investigationsPerHour } = config.alerts;
  return {
    alerts: digestSettings({ incidents, investigationsPerHour }),
    routes,
    // Each node has its own waivers.
    approvals: digestSettings({ ...config.approvals, waive: undefined }),
    'orgs.yaml': digestSettings(orgs),
  };
}

/**
 * Leaves out the applied set, which reaches the orchestrators one after the other.
 * @param generals the Markdown generals in `node.generalsDir`
 */
export function digestRoutes({ routes, routing, alerts }: Config, generals: readonly GeneralDefinition[] = []): string {
  // Defaults are omitted, so that a new key with its default leaves the digest equal on all versions.
  const clusterLabel = alerts.clusterLabel === DEFAULT_CLUSTER_LABEL ? [] : [alerts.clusterLabel];
  const reviewers = routing.reviewers === 'one' ? [{ reviewers: routing.reviewers }] : [];
  const files = generals.map(({ manifest, routes }) => [manifest.name, manifest.output, routes.map(withCatchUp)]);
  return digestSettings([routes, routing.defaults, routing.unrouted, ...clusterLabel, ...reviewers, ...files]);
}

/** A schedule has the same digest whether its default is written out or not. */
function withCatchUp({ schedule, ...route }: { readonly schedule?: RouteSchedule }): object {
  return { ...route, schedule: schedule && { ...schedule, catchUp: schedule.catchUp ?? MIN_CATCH_UP_MS } };
}

function digestSettings(settings: unknown): string {
  return computeDigest([JSON.stringify(settings, canonicalReplacer)], 12);
}

/** Sorts keys and sets, so that their order in a file does not change the digest. */
function canonicalReplacer(_key: string, value: unknown): unknown {
  if (value instanceof Set) return [...value].sort();
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
