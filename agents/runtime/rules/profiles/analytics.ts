import { plural } from '#lib/plural.ts';
import type { Finding } from '#protocols/work/result.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { countTopFolders, type TouchedPath } from '../paths.ts';
import { classifySize, countChangedLines } from '../size.ts';

export const ANALYTICS: RuleProfile = {
  view: 'Analytics',
  weights: {
    size: [0, 'Compare with the usual size of changes in this repository: large changes wait longer for review.'],
    'many-commits': [0, 'Check how long this branch lived: it is a large batch.'],
    revert: [0, 'Count the revert towards the rework rate.'],
    forced: [-1],
    bot: [0],
    automated: [0],
    failed: [-1, 'Count this run towards the failure rate of the check.'],
    'deployment-failed': [-1, 'Count this deployment towards the change failure rate.'],
    'alert-open': [-1],
    outsider: [-1],
    truncated: [1, 'Get the full figures from the source: the lists in this event were truncated.'],
  },
  blindSpot: 'a trend in a single event',
  judge,
};

/** Kinds of work by the prefix of conventional commits, else by the first word. */
const WORK_KINDS: readonly (readonly [RegExp, string])[] = [
  [/^(?:feat|add|introduce|implement)/i, 'feature'],
  [/^(?:fix|bug|hotfix|repair|resolve)/i, 'fix'],
  [/^(?:docs?|readme)/i, 'documentation'],
  [/^(?:tests?|spec)/i, 'test'],
  [/^(?:chore|build|ci|deps?|bump|upgrade|update)/i, 'maintenance'],
  [/^(?:refactor|rename|move|clean|simplif|remove|delete|perf|style)/i, 'restructuring'],
  [/^revert/i, 'rework'],
  [/^merge/i, 'merge'],
];

function classifyWork(text: string): string {
  return WORK_KINDS.find(([pattern]) => pattern.test(text.trim()))?.[1] ?? 'other';
}

function judge(signals: EventSignals): Judgement {
  const { event, size, paths } = signals;
  const { pullRequest, push, issue } = event.data;
  const lines = countChangedLines(size);
  const measures: Finding[] = [
    ...(lines === undefined
      ? []
      : [measure('Size class', `${classifySize(lines)[0]}, ${plural(lines, 'line')}`, 'additions, deletions')]),
    ...(size.additions && size.deletions !== undefined
      ? [measure('Deleted lines per added line', (size.deletions / size.additions).toFixed(2), 'additions, deletions')]
      : []),
    ...(pullRequest ? [measure('Kind of work', classifyWork(pullRequest.title), 'title')] : []),
    ...(push && push.commits.length > 0 ? measurePush(push.commits, paths) : []),
    ...(issue
      ? [
          measure('Comments', String(issue.comments), 'comments'),
          measure('Labels', String(issue.labels.length), 'labels'),
        ]
      : []),
  ];
  return { findings: measures, headline: `The event yields ${plural(measures.length, 'figure')}.` };
}

function measurePush(
  commits: readonly { author: string; message: string }[],
  paths: readonly TouchedPath[],
): Finding[] {
  const authors = new Set(commits.map(({ author }) => author)).size;
  const byKind = Map.groupBy(commits, ({ message }) => classifyWork(message));
  const shares = [...countTopFolders(paths)].map(
    ([folder, count]) => `${folder} ${Math.round((100 * count) / paths.length)} %`,
  );
  return [
    measure('Authors', String(authors), 'commits'),
    measure('Kinds of work', [...byKind].map(([work, { length }]) => `${work} ${length}`).join(', '), 'commits'),
    ...(shares.length === 0 ? [] : [measure('Files by folder', shares.slice(0, 6).join(', '), 'paths')]),
  ];
}

function measure(title: string, detail: string, where: string): Finding {
  return { severity: 'info', title, detail, where };
}
