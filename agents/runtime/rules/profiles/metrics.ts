import { plural } from '#lib/plural.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { formatList, type SignalId } from '../signal.ts';
import { countChangedLines } from '../size.ts';

export const METRICS: RuleProfile = {
  view: 'Metrics',
  weights: {
    damage: [-1, 'Look at error rate and traffic since then.'],
    performance: [1, 'Record latency at the 50th and 99th percentile for an hour before and after.'],
    'infra-files': [0, 'Compare saturation (CPU, memory, connections) before and after the new limits.'],
    'dependency-files': [0, 'Compare start time and resident memory before and after.'],
    'schema-files': [0, 'Watch duration and lock time of queries on the changed tables.'],
    'ci-files': [-1, 'Compare duration and failure rate of the pipeline with last week.'],
    size: [0, 'Watch the error rate for a day: large changes fail more often.'],
    spread: [-1, 'Watch every service that is touched, not only the first.'],
    failed: [0, 'Look at the success rate of this check over its last twenty runs.'],
    stopped: [0, 'Check how often this check does not finish.'],
    succeeded: [0],
    'deployment-failed': [0, 'Watch error rate and availability of the environment until a version is stable.'],
    production: [0, 'Mark this deployment in the dashboards.'],
    merged: [0],
    'alert-open': [0, 'Check request rate, errors, duration and saturation of the affected part, in this order.'],
    'alert-over': [0],
    severity: [0, 'Work out how quickly this uses up the error budget.'],
    urgent: [-1, 'Ask for the data behind the urgency.'],
    bypass: [0, 'Check that this disables no probe or alert.'],
    revert: [0, 'Check that the metrics return to their baseline.'],
    'direct-push': [0],
  },
  blindSpot: 'the metrics of the running system',
  judge,
};

/** Signals that often precede incidents; each adds one point out of ten. */
const RISKS: readonly SignalId[] = [
  'infra-files',
  'ci-files',
  'schema-files',
  'dependency-files',
  'spread',
  'code-without-tests',
  'bypass',
  'forced',
];

function judge({ has, size, topic }: EventSignals): Judgement {
  if (topic !== 'change' && topic !== 'push') return {};
  const lines = countChangedLines(size) ?? 0;
  const present = RISKS.filter(has);
  const points = present.length + (lines >= 1_000 ? 2 : lines >= 500 ? 1 : 0);
  const because = present.length === 0 ? 'no sign of risk in paths or texts' : formatList(present);
  const files = size.files === undefined ? '' : `, ${plural(size.files, 'file')}`;
  return {
    findings: [
      {
        severity: points >= 5 ? 'medium' : points >= 3 ? 'low' : 'info',
        title: `Risk ${Math.min(points, 10)} of 10`,
        detail: `${because}; ${plural(lines, 'changed line')} known${files}.`,
      },
    ],
    headline: `The estimated risk is ${Math.min(points, 10)} of 10.`,
  };
}
