import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { ToolContext } from '../../../context/task/tool-context.ts';
import { defineNodeTool, formatTime, joinParts } from '../../../context/tools/node-tool.ts';
import { listRecentChanges, type RecentChange } from '../../../repository/recent-changes.ts';

/** How many of the latest deployments get their pull request looked up on the forge. */
const MAX_LOOKUPS = 5;
/** Keeps an alert storm from pushing out the deployment that preceded it. */
const MAX_ALERTS = 15;

export const RECENT_CHANGES = defineNodeTool({
  label: 'CHANGES',
  description: 'Lists recent deployments with their pull requests, merges and alerts, newest first.',
  arguments: z.strictObject({
    repository: z.string().min(1).max(200).optional().describe('owner/name'),
    service: z.string().min(1).max(200).optional().describe('Part of a repository, environment, title or label.'),
    hours: z.int().min(1).max(720).optional().describe('Default: 24.'),
  }),
  run: async ({ hours = 24, ...filter }, context) => {
    const now = context.now();
    const { changes, isCut } = await listRecentChanges({ ...filter, since: now - hours * HOUR_MS }, context.history);
    const alerts = changes.filter(({ kind }) => kind === 'alert');
    const older = new Set(alerts.slice(MAX_ALERTS));
    const lookedUp = changes.filter(({ kind }) => kind === 'deployment').slice(0, MAX_LOOKUPS);
    const lines = await Promise.all(
      changes
        .filter((change) => !older.has(change))
        .map(async (change) => {
          const pull = lookedUp.includes(change) && (await describePull(change.event, context));
          return joinParts([`${formatTime(Date.parse(change.event.time))} ${describeChange(change)}`, pull]);
        }),
    );
    const notes = [
      `The current time is ${formatTime(now)}. Only events that were reported to the mesh are listed.`,
      ...(older.size > 0 ? [`The newest ${MAX_ALERTS} of ${alerts.length} alerts.`] : []),
      ...(isCut ? ['Older events were not read.'] : []),
    ];
    return { lines, notes };
  },
});

/** Labels that say what an alert is about. */
const ALERT_LABELS = ['cluster', 'namespace', 'service', 'job', 'deployment', 'pod', 'repository', 'environment'];

/** Omits the bodies of pull requests, which anybody may have written. */
function describeChange({ kind, event: { repository, actor, data } }: RecentChange): string {
  const { deployment, pullRequest, alert } = data;
  if (kind === 'deployment' && deployment !== undefined) {
    const { environment, state, sha, ref } = deployment;
    return `deployment of ${repository} to ${environment} (${state}), commit ${sha.slice(0, 12)} of ${ref}, by ${actor}`;
  }
  if (kind === 'merge' && pullRequest !== undefined) {
    const { number, title, base, author, url } = pullRequest;
    return `merge of ${repository}#${number} "${title}" by ${author}${base.ref && ` into ${base.ref}`} ${url}`;
  }
  const labels = ALERT_LABELS.map((name) => alert?.labels[name] && `${name}=${alert.labels[name]}`);
  return joinParts([`alert ${alert?.name} ${alert?.status}`, ...labels], ' ');
}

/** The deployment is worth showing even if the forge is down. */
async function describePull({ repository, data }: MeshEvent, { forge, signal }: ToolContext): Promise<string> {
  if (forge === undefined || data.deployment === undefined) return '';
  try {
    const { items } = await forge.pullRequestsOf({ repository, sha: data.deployment.sha }, signal);
    const pull = items.find(({ merged }) => merged);
    return pull === undefined ? '' : `pull request #${pull.number} "${pull.title}"`;
  } catch (error) {
    if (signal.aborted) throw error;
    return 'its pull request could not be read';
  }
}
