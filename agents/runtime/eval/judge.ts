import type { Severity } from '#protocols/events/event.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { Answer } from '#protocols/work/result.ts';
import { hasFindingAtLeast } from '../outputs/output.ts';
import type { Expectation } from './cases.ts';

/** Lists how an answer differs from the expectation; empty if it meets it. */
export function judgeAnswer(
  answer: Answer,
  expect: Expectation,
  { output, labels }: Pick<Manifest, 'output' | 'labels'>,
): string[] {
  const text = flattenAnswer(answer).toLowerCase();
  const isMentioned = (wanted: string) => wanted.split('|').some((each) => text.includes(each.toLowerCase()));
  const worst = findWorstSeverity(answer);
  const { mentions = [], never = [], severityAtLeast, severityAtMost, labelOneOf, silent } = expect;
  const appliedLabels = (answer.labels ?? []).filter((label) => labels.includes(label));
  return [
    ...mentions.filter((wanted) => !isMentioned(wanted)).map((wanted) => `does not mention ${wanted}`),
    ...never.filter(isMentioned).map((unwanted) => `mentions ${unwanted}`),
    ...(severityAtLeast !== undefined && severityRank(worst) < severityRank(severityAtLeast)
      ? [`the highest severity is ${worst ?? 'none'}, below ${severityAtLeast}`]
      : []),
    ...(severityAtMost !== undefined && severityRank(worst) > severityRank(severityAtMost)
      ? [`the highest severity is ${worst}, above ${severityAtMost}`]
      : []),
    ...(labelOneOf !== undefined && !appliedLabels.some((label) => labelOneOf.includes(label))
      ? [`sets ${appliedLabels.join(', ') || 'no label'}, not one of ${labelOneOf.join(', ')}`]
      : []),
    ...(silent !== undefined && silent !== isSilent(answer, output, appliedLabels)
      ? [silent ? 'would post a result, expected none' : 'would post nothing, expected a result']
      : []),
  ];
}

/** Whether the answer would have no visible effect. */
function isSilent(answer: Answer, output: Manifest['output'], appliedLabels: readonly string[]): boolean {
  if (output === 'label') return appliedLabels.length === 0 && !hasFindingAtLeast({ answer }, 'high');
  return !hasFindingAtLeast({ answer }, output === 'report' ? 'info' : 'low');
}

function flattenAnswer({ summary, findings, recommendations, labels = [] }: Answer): string {
  const findingTexts = findings.flatMap(({ title, detail, where = '' }) => [title, detail, where]);
  return [summary, ...findingTexts, ...recommendations, ...labels].join('\n');
}

function findWorstSeverity({ findings }: Answer): Severity | undefined {
  return SEVERITIES.findLast((severity) => findings.some((finding) => finding.severity === severity));
}

/** An answer without findings ranks below every severity. */
function severityRank(severity: Severity | undefined): number {
  return severity === undefined ? -1 : SEVERITIES.indexOf(severity);
}
