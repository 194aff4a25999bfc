import { plural } from '../../../lib/plural.ts';
import { truncate } from '../../../lib/truncate.ts';
import type { Notice } from '../../../protocols/effects/notice.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { getEventTitle } from '../../../roles/policy/title.ts';
import { type AlertSummary, formatAlertName, rankSeverity } from '../alert-summaries.ts';
import { ALERT_STYLES, buildAlertNotice, buildRootNotice, formatDiagnosis, formatSeverity } from './alert-notice.ts';
import { COLOURS, shorten } from './style.ts';

export interface GroupState {
  readonly alert: AlertSummary;
  readonly isFiring: boolean;
}

export interface GroupDiagnosis extends GroupState {
  readonly result: Result;
}

export interface TurnFacts {
  readonly type: 'escalated' | 'critical' | 'resolved' | 'again';
  /** Number of groups in the incident at that time. */
  readonly groups: number;
  readonly isBroadcast: boolean;
}

/** Together they fit into the 4,000 characters of a chat message, and each group stays formatted as code. */
export const GROUPS_PER_LIST = 25;
export const MAX_GROUP_CHARACTERS = 120;

/** A label that this share of the groups has tells too little about one of them. */
const COMMON_SHARE = 0.9;
const STATE_METRICS = 'kube-state-metrics';

const MAX_NAMES = 10;
const MAX_NAME_CHARACTERS = 100;

/**
 * Builds the first message of a thread that several groups share.
 * @param worst a notification of the most severe group that fires, or else of any
 */
export function buildOverview(groups: readonly GroupState[], worst: MeshEvent, diagnosis?: GroupDiagnosis): Notice {
  const firing = groups.filter(({ isFiring }) => isFiring);
  const isOver = firing.length === 0;
  const state = isOver ? 'resolved' : 'firing';
  const notice = buildRootNotice(worst, state);
  const name = formatName(worst);
  const counts = countNames(isOver ? groups : firing);
  const others = counts.length > 1 ? ' and others' : '';
  const share = isOver ? `all ${groups.length}` : `${firing.length} of ${groups.length}`;
  const more = counts.length > MAX_NAMES ? [plural(counts.length - MAX_NAMES, 'other name')] : [];
  const lines = [
    ...(diagnosis === undefined ? [] : describeDiagnosis(diagnosis, worst, isOver)),
    ...(isOver ? [] : [`Highest severity: ${formatSeverity(worst)}`]),
    ...(counts.length > 1 ? [`Groups by alert name: ${[...counts.slice(0, MAX_NAMES), ...more].join(', ')}`] : []),
    `The replies list every group. For example${counts.length > 1 ? `, ${name}` : ''}:`,
    notice.text,
  ];
  const title = `${ALERT_STYLES[state].title}: ${name}${others} (${share} groups)`;
  return { ...notice, title, text: lines.join('\n') };
}

/** Says which group was investigated, unless the headline does. */
function describeDiagnosis({ alert, isFiring, result }: GroupDiagnosis, worst: MeshEvent, isOver: boolean): string[] {
  const hasEnded = !isFiring && !isOver;
  const source = `From the investigation of ${alert.name}${hasEnded ? ' (resolved)' : ''}:`;
  return [...(hasEnded || alert.name !== formatAlertName(worst) ? [source] : []), formatDiagnosis(result)];
}

/** Returns `150 × KubePodCrashLooping` for each alert name: the most severe first, then the most frequent. */
function countNames(groups: readonly GroupState[]): readonly string[] {
  const rank = (alike: readonly GroupState[]) => Math.max(...alike.map(({ alert }) => rankSeverity(alert.severity)));
  return [...Map.groupBy(groups, ({ alert }) => alert.name)]
    .sort(([, a], [, b]) => rank(b) - rank(a) || b.length - a.length)
    .map(([name, { length }]) => `${length} × ${name}`);
}

/** Builds the replies that list every group with its state. */
export function buildGroupLists(groups: readonly GroupState[]): readonly Notice[] {
  const selectLabels = createLabelSelector(groups);
  return Array.from({ length: Math.ceil(groups.length / GROUPS_PER_LIST) }, (_, i) => {
    const start = i * GROUPS_PER_LIST;
    const listed = groups.slice(start, start + GROUPS_PER_LIST);
    const firing = listed.filter(({ isFiring }) => isFiring).length;
    const numbers = listed.length === 1 ? `Group ${start + 1}` : `Groups ${start + 1} to ${start + listed.length}`;
    return {
      title: `${numbers}: ${firing === 0 ? 'resolved' : `${firing} firing`}`,
      text: listed.map((group) => formatGroup(group, selectLabels(group.alert))).join('\n'),
      colour: firing === 0 ? COLOURS.green : COLOURS.red,
    };
  });
}

/** Omits common labels, which would push those that tell the groups apart out of the line. */
function createLabelSelector(groups: readonly GroupState[]): (alert: AlertSummary) => readonly string[] {
  const uses = Map.groupBy(
    groups.flatMap(({ alert }) => alert.labels),
    (label) => label,
  );
  return ({ labels }) => {
    const isScraped = labels.some((label) => label.includes(STATE_METRICS));
    return labels.filter((label) => {
      const count = uses.get(label)?.length ?? 0;
      if (label.startsWith('namespace=')) return count < groups.length;
      const isExporters = label.includes(STATE_METRICS) || (isScraped && /^(?:instance|endpoint)=/.test(label));
      return isExporters ? count === 1 : count < groups.length * COMMON_SHARE;
    });
  };
}

function formatGroup({ alert, isFiring }: GroupState, labels: readonly string[]): string {
  const words = [alert.name, ...labels];
  const code = `\`${truncate(words.join(' '), MAX_GROUP_CHARACTERS)}\``;
  if (!isFiring) return `Resolved: ${code}`;
  return `Firing, ${alert.severityWord}: ${code}${alert.firing > 1 ? `, ${alert.firing} alerts` : ''}`;
}

/** Builds the reply for a change of the whole incident. */
export function buildTurnNotice({ type, groups, isBroadcast }: TurnFacts, cause: MeshEvent): Notice {
  switch (type) {
    case 'escalated': {
      const title = `Escalated to ${formatSeverity(cause)}: ${formatName(cause)}`;
      return { ...buildRootNotice(cause, 'firing'), title, isBroadcast };
    }
    case 'critical':
      return { ...buildRootNotice(cause, 'firing'), title: `Also critical: ${formatName(cause)}`, isBroadcast };
    case 'again':
      return { ...buildAlertNotice(cause, 'again'), isBroadcast };
    case 'resolved':
      return groups === 1
        ? buildAlertNotice(cause, 'resolved')
        : { title: `Resolved: all ${groups} groups`, text: '', colour: COLOURS.green };
  }
}

export function buildLimitNotice(event: MeshEvent, limit: number): Notice {
  return {
    title: `Not investigated: ${formatName(event)}`,
    text: [
      `The limit of ${plural(limit, 'investigation')} per hour is reached (\`alerts.investigationsPerHour\`).`,
      `Investigate anyway: \`mindmesh replay ${event.id}\``,
    ].join('\n'),
    colour: COLOURS.grey,
  };
}

function formatName(event: MeshEvent): string {
  return shorten(getEventTitle(event), MAX_NAME_CHARACTERS);
}
