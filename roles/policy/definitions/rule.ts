import type { MeshEvent, PullRequest, Trust } from '#protocols/events/event.ts';
import { toBranchGlob } from '#protocols/repositories/branch-pattern.ts';
import type { DevelopmentStep, ReviewStep } from '#protocols/work/dispatch.ts';
import type { Patterns, RouteMatch, RouteRule } from '#protocols/work/route.ts';
import { matchesGlob, matchesName, matchesRepository } from '../../text/patterns/glob.ts';
import { selectsAlert } from '../alert-selection.ts';
import { listStartedAlerts } from '../alerts.ts';
import { listCommandWords } from '../commands.ts';
import { isFailedRun } from '../forges/failed-run.ts';
import { openedTypeOf } from '../forges/forges.ts';
import { listRepositoryNames } from './pause.ts';

/** What the org knows about an event besides its content. */
export interface EventStanding {
  readonly trust: Trust;
  readonly development?: DevelopmentStep;
  readonly review?: ReviewStep;
}

export function matchesRule(
  { match, except = [], schedule }: Pick<RouteRule, 'match' | 'except' | 'schedule'>,
  event: MeshEvent,
  standing: EventStanding,
): boolean {
  if (schedule !== undefined) return false;
  return (
    matchesEvent(match, event, standing) &&
    !except.some((each) => matchesEvent(each, event, standing, { excludes: true }))
  );
}

export function matchesEvent(
  match: RouteMatch,
  event: MeshEvent,
  { trust, development, review }: EventStanding,
  { excludes = false } = {},
): boolean {
  const { alertLabels } = match;
  if (alertLabels && !listStartedAlerts(event).some((alert) => selectsAlert(alertLabels, alert))) return false;
  const facts: readonly (readonly [Patterns | undefined, readonly string[], typeof matchesGlob?])[] = [
    [match.kind, [event.kind]],
    [match.type, [event.type]],
    [match.repository, listRepositoryNames(event), matchesRepository],
    [match.label, listLabels(event), matchesName],
    [match.branch, listBranches(event), (pattern, name) => matchesGlob(toBranchGlob(pattern, excludes), name)],
    [match.trust, [trust]],
    [match.severity, event.severity === undefined ? [] : [event.severity]],
    [match.development, development === undefined ? [] : [development]],
    [match.readers, [event.data.readers ?? 'people']],
    [match.review, review === undefined ? [] : [review]],
    [match.ci, match.ci !== undefined && isFailedRun(event) ? ['failed'] : []],
    [match.command, match.command === undefined ? [] : listCommandWords(event)],
  ];
  return facts.every(([wanted, values, matches]) => wanted === undefined || matchesAny(wanted, values, matches));
}

function listLabels({ data }: MeshEvent): readonly string[] {
  // Existing labels must not trigger their rules again.
  if (data.label !== undefined) return [data.label];
  return data.pullRequest?.labels ?? data.issue?.labels ?? [];
}

/** Capabilities that the capability strategy looks for. */
export function resolveCapabilities(rule: RouteRule | undefined, event: MeshEvent): readonly string[] {
  return rule?.capabilities ?? [...listLabels(event), event.kind];
}

function listBranches({ data }: MeshEvent): string[] {
  const branch =
    data.pullRequest?.base.ref ??
    data.push?.ref.replace(/^refs\/heads\//, '') ??
    data.check?.branch ??
    data.deployment?.ref;
  return branch === undefined ? [] : [branch];
}

function matchesAny(wanted: Patterns, values: readonly string[], matches = matchesGlob): boolean {
  const patterns = typeof wanted === 'string' ? [wanted] : wanted;
  return patterns.some((pattern) => values.some((name) => matches(pattern, name)));
}

/** Returns the event that would open the pull request in its current state. */
export function toOpening(event: MeshEvent, pull?: PullRequest): MeshEvent {
  const { label: _label, ...data } = event.data;
  const pullRequest = data.pullRequest ?? pull;
  return {
    ...event,
    kind: 'pr_created',
    type: openedTypeOf(event),
    data: { ...data, action: 'opened', ...(pullRequest && { pullRequest }) },
  };
}
