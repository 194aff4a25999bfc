import type { Issue } from '#protocols/api/definitions.ts';
import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import type { Kind } from '#protocols/events/event.ts';
import { KINDS } from '#protocols/events/event-constants.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryPattern } from '#protocols/repositories/repository-pattern.ts';
import type { FileRule, RouteMatch } from '#protocols/work/route.ts';

// Compares the triggers of a file with the sources on the cards of the aggregators.

type Triggers = Pick<GeneralDefinition, 'file' | 'routes'>;

const POLLED: readonly Kind[] = [...KINDS.filter((kind) => /^(?:pr|review|issue)_/.test(kind)), 'check_completed'];
const SUBSCRIBED: readonly Kind[] = [...POLLED, 'commit_graph', 'needs_attention', 'status_changed'];

/** The kinds that polling finds, that the webhook of `init` gets, and that one with further subscriptions can get. */
const FORGES: readonly (Record<'source' | 'name', string> &
  Record<'polled' | 'subscribed' | 'optional', readonly Kind[]>)[] = [
  {
    source: 'github',
    name: 'GitHub',
    polled: [...POLLED, 'checks_requested'],
    subscribed: [...SUBSCRIBED, 'checks_requested'],
    optional: KINDS,
  },
  {
    source: 'gitea',
    name: 'Gitea',
    polled: POLLED,
    subscribed: [...SUBSCRIBED, 'release_published', 'release_changed'],
    optional: ['repository_changed'],
  },
];

/** Operators and scripts send these through the API. */
const API_KINDS: readonly Kind[] = ['question', 'run_requested', 'other'];
const ALERT_KINDS: readonly Kind[] = ['needs_attention', 'status_changed'];

interface TriggerIssue extends Issue {
  /** note: it depends on the settings of a webhook, which no card has. */
  readonly level: 'warning' | 'note';
}

/** Returns the triggers that cannot arrive; none while no aggregator is known. */
export function checkTriggers({ file, routes }: Triggers, cards: readonly NodeCard[]): TriggerIssue[] {
  const aggregators = cards.filter(({ roles }) => roles.includes('aggregator'));
  if (aggregators.length === 0) return [];
  const issues = routes
    .filter(({ enabled, generals }) => enabled !== false && generals?.length !== 0)
    .flatMap((route) => checkRoute(route, aggregators));
  return [...new Map(issues.map((issue) => [issue.problem, issue])).values()].map((issue) => ({
    ...issue,
    problem: `${file} ${issue.problem}`,
  }));
}

function checkRoute({ match = {}, except = [] }: FileRule, cards: readonly NodeCard[]): TriggerIssue[] {
  const webhooks = cards.flatMap((card) => card.webhooks ?? []);
  const hasAlerts = webhooks.includes('alertmanager') || webhooks.includes('grafana');
  if (isOnlyForAlerts(match)) {
    const fix = 'Set ingest.alertmanager.secrets or ingest.grafana.secrets on an aggregator: see docs/sources.md.';
    return hasAlerts ? [] : [{ level: 'warning', problem: 'gets no alerts: no aggregator receives any', fix }];
  }
  const getsAlerts = hasAlerts && !except.some(isOnlyForAlerts);
  const wanted = [match.kind ?? (match.ci ? 'check_completed' : [])].flat();
  const kinds = KINDS.filter(
    (kind) => wanted.includes(kind) && !API_KINDS.includes(kind) && !(getsAlerts && ALERT_KINDS.includes(kind)),
  );
  const forges = listForges([match.repository ?? '**'].flat(), cards);
  if (forges.length === 0 && kinds.length > 0 && !webhooks.includes('gitlens')) {
    const problem = 'gets no events from a forge: no aggregator polls its repositories or receives their webhooks';
    return [{ level: 'warning', problem, fix: 'Connect them with `mindmesh init URL`.' }];
  }
  return forges.flatMap((forge) => {
    const hasWebhook = webhooks.includes(forge.source);
    const found = kinds.flatMap((kind) => checkKind(kind, forge, hasWebhook) ?? []);
    if (hasWebhook || !match.ci) return found;
    const problem = `gets failed CI runs from ${forge.name} only for open pull requests: those of branches need a webhook`;
    return [...found, { level: match.branch ? 'warning' : 'note', problem, fix: WEBHOOK_FIX }];
  });
}

const WEBHOOK_FIX = 'Add one with `mindmesh init --webhook-url URL`, or use a schedule with repositories.';

function checkKind(
  kind: Kind,
  { name, polled, subscribed, optional }: (typeof FORGES)[number],
  hasWebhook: boolean,
): TriggerIssue | undefined {
  if ((hasWebhook ? subscribed : polled).includes(kind)) return undefined;
  const missing = `gets no ${kind} from ${name}`;
  if (!subscribed.includes(kind) && !optional.includes(kind))
    return {
      level: 'warning',
      problem: `${missing}: only GitHub provides that event`,
      fix: 'Choose another event, or only repositories on GitHub.',
    };
  if (!hasWebhook)
    return {
      level: 'warning',
      problem: `${missing}: that event needs a webhook, and the mesh only polls`,
      fix: WEBHOOK_FIX,
    };
  const problem = `${missing} unless the webhook subscribes to it, which \`mindmesh init\` does not set up`;
  return { level: 'note', problem, fix: `Check the events of the webhook on ${name}.` };
}

function isOnlyForAlerts({ type = [], alertLabels }: RouteMatch): boolean {
  const types = [type].flat();
  return alertLabels !== undefined || (types.length > 0 && types.every((each) => isMonitoringAlert({ type: each })));
}

/** Returns the forges that the patterns can mean, and from which the mesh gets events. */
function listForges(patterns: readonly string[], cards: readonly NodeCard[]): typeof FORGES {
  return FORGES.filter(({ source }) => {
    const isGitHub = source === 'github';
    // A URL may be that of GitHub Enterprise Server, and a wildcard may stand for a host.
    const mayMean = (pattern: string) =>
      /^\*|:/.test(pattern) || isGitHub === (parseForgeHost(readRepositoryPattern(pattern)) === undefined);
    const isSource = ({ webhooks, polls, asksGitHub, forges = [] }: NodeCard) =>
      webhooks?.includes(source) || (polls !== undefined && (isGitHub ? asksGitHub : forges.length > 0));
    return patterns.some(mayMean) && cards.some(isSource);
  });
}
