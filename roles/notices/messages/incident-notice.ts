import { plural } from '../../../lib/plural.ts';
import { truncate } from '../../../lib/truncate.ts';
import type { Notice } from '../../../protocols/effects/notice.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { getEventTitle } from '../../policy/title.ts';
import type { AlertSummary } from '../alert-summaries.ts';
import { ALERT_STYLES, buildAlertNotice, buildRootNotice, formatDiagnosis, formatSeverity } from './alert-notice.ts';
import { COLOURS, shorten } from './style.ts';

export interface GroupState {
  readonly alert: AlertSummary;
  readonly isFiring: boolean;
}

export interface TurnFacts {
  readonly type: 'escalated' | 'resolved' | 'again';
  /** Number of groups in the incident at that time. */
  readonly groups: number;
  readonly isBroadcast: boolean;
}

/** Together they fit into the 4,000 characters of a chat message, and each group stays formatted as code. */
export const GROUPS_PER_LIST = 25;
export const MAX_GROUP_CHARACTERS = 120;

const MAX_NAMES = 5;
const MAX_NAME_CHARACTERS = 100;

/**
 * Builds the first message of a thread that several groups share.
 * @param worst a notification of the most severe group that fires, or else of any
 */
export function buildOverview(groups: readonly GroupState[], worst: MeshEvent, diagnosis?: Result): Notice {
  const firing = groups.filter(({ isFiring }) => isFiring);
  const isOver = firing.length === 0;
  const state = isOver ? 'resolved' : 'firing';
  const notice = buildRootNotice(worst, state);
  const name = formatName(worst);
  const counts = countNames(isOver ? groups : firing);
  const others = counts.length > 1 ? ` and ${plural(counts.length - 1, 'other alert')}` : '';
  const share = isOver ? `all ${groups.length}` : `${firing.length} of ${groups.length}`;
  const more = counts.length > MAX_NAMES ? [`${counts.length - MAX_NAMES} more`] : [];
  const lines = [
    ...(diagnosis === undefined ? [] : [formatDiagnosis(diagnosis)]),
    ...(isOver ? [] : [`Highest severity: ${formatSeverity(worst)}`]),
    ...(counts.length > 1 ? [`Groups: ${[...counts.slice(0, MAX_NAMES), ...more].join(', ')}`] : []),
    `The replies list every group. For example${counts.length > 1 ? `, ${name}` : ''}:`,
    notice.text,
  ];
  const title = `${ALERT_STYLES[state].title}: ${name}${others} (${share} groups)`;
  return { ...notice, title, text: lines.join('\n') };
}

/** Returns `150 × KubePodCrashLooping` for each alert name, the most frequent first. */
function countNames(groups: readonly GroupState[]): readonly string[] {
  return [...Map.groupBy(groups, ({ alert }) => alert.name)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([name, { length }]) => `${length} × ${name}`);
}

/** Builds the replies that list every group with its state. */
export function buildGroupLists(groups: readonly GroupState[]): readonly Notice[] {
  // Labels that all groups share would push those that tell them apart out of the line.
  const shared = groups[0]?.alert.labels.filter((label) => groups.every(({ alert }) => alert.labels.includes(label)));
  return Array.from({ length: Math.ceil(groups.length / GROUPS_PER_LIST) }, (_, i) => {
    const start = i * GROUPS_PER_LIST;
    const listed = groups.slice(start, start + GROUPS_PER_LIST);
    const firing = listed.filter(({ isFiring }) => isFiring).length;
    const numbers = listed.length === 1 ? `Group ${start + 1}` : `Groups ${start + 1} to ${start + listed.length}`;
    return {
      title: `${numbers}: ${firing === 0 ? 'resolved' : `${firing} firing`}`,
      text: listed.map((group) => formatGroup(group, shared ?? [])).join('\n'),
      colour: firing === 0 ? COLOURS.green : COLOURS.red,
    };
  });
}

function formatGroup({ alert, isFiring }: GroupState, shared: readonly string[]): string {
  const words = [alert.name, ...alert.labels.filter((label) => !shared.includes(label))];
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
