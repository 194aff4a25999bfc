import type { Severity } from '#protocols/events/event.ts';
import { PRIORITIES, type Priority } from '#protocols/work/dispatch.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import type { Signal, SignalId } from '../signal.ts';
import { lowerFirst } from '../signal.ts';

export const PRIORITY: RuleProfile = {
  view: 'Urgency',
  weights: {
    'deployment-failed': [0, 'Escalate after 15 minutes without a stable version.'],
    production: [1, 'Notify the on-call engineer before and after.'],
    failed: [0, 'Fix the check today: others are blocked while it fails.'],
    'alert-open': [0, 'Page the on-call engineer, and escalate after 15 minutes without a response.'],
    'alert-over': [0],
    severity: [0, 'Keep the severity given by the sender until somebody has checked it.'],
    'secret-in-text': [0, 'Escalate the leaked secret now.'],
    'secret-files': [0, 'Check these files for secrets today.'],
    weakness: [0, 'Assess the vulnerability today, in private.'],
    damage: [0, 'Page the on-call engineer: money or data may be at stake.'],
    urgent: [0, 'Ask who is affected and since when: the words alone do not raise the level.'],
    labels: [0, 'Use the priority of the labels until somebody changes them.'],
    breaking: [0, 'Set a date by which consumers must know.'],
    'changes-requested': [-1, 'Give the author three days, then follow up.'],
    forced: [0, 'Ask today whether somebody lost work.'],
    outsider: [0, 'Answer within two days: newcomers rarely wait longer.'],
    size: [-1, 'Schedule review time: a change of this size loses value while it waits.'],
    draft: [0],
    'no-reviewers': [0, 'Request a reviewer, or the pull request will stall.'],
    bot: [0],
    merged: [0],
    'closed-unmerged': [0],
  },
  blindSpot: 'how many people are affected, and whether there is a workaround',
  judge,
};

const LEVELS: Readonly<Record<Severity, Priority>> = {
  critical: 'critical',
  high: 'high',
  medium: 'normal',
  low: 'low',
  info: 'background',
};

/** Signals that decide the level: damage and danger, but never the quality of the text nor the word "urgent" alone. */
const FACTORS: ReadonlySet<SignalId> = new Set<SignalId>([
  'deployment-failed',
  'production',
  'failed',
  'alert-open',
  'severity',
  'secret-in-text',
  'secret-files',
  'weakness',
  'damage',
  'labels',
  'breaking',
  'forced',
]);

function judge({ signals, topic, has }: EventSignals): Judgement {
  const worst = signals.find(({ id }) => FACTORS.has(id));
  const level = derivePriority(worst, topic === 'issue' || (topic === 'change' && !has('draft')));
  const because = worst === undefined ? 'nothing in the event raises it' : lowerFirst(worst.title);
  const next = PRIORITIES[Math.max(PRIORITIES.indexOf(level) - 1, 0)];
  return {
    labels: [`priority: ${level}`],
    headline: `Priority: ${level} (${because}).`,
    recommendations: [`Set the priority to ${level}. Raise it to ${next} if users turn out to be affected.`],
  };
}

/** Issues and changes that are ready are never in the background, because somebody is waiting for an answer. */
function derivePriority(worst: Signal | undefined, isAwaited: boolean): Priority {
  const level = LEVELS[worst?.severity ?? 'info'];
  return isAwaited && (level === 'background' || level === 'low') ? (level === 'low' ? 'normal' : 'low') : level;
}
