import { median } from '../median.ts';
import type { PullPage } from '../reviews/pull-page.ts';
import type { ModelCall } from '../reviews/recorder.ts';
import type { PullReport, ReviewsReport } from '../reviews/reviews.ts';
import { BYTES_PER_TOKEN } from '../reviews/scripted-model.ts';
import { number, table } from './markdown.ts';

interface Column {
  readonly title: string;
  readonly value: (pull: PullReport) => number;
}

const COLUMNS: readonly Column[] = [
  { title: 'changed lines', value: ({ lines }) => lines },
  { title: 'missing', value: ({ missing }) => missing.length },
  { title: 'masked', value: ({ masked }) => masked.length },
  { title: 'calls', value: ({ calls }) => calls },
  { title: 'input tokens', value: ({ inputTokens }) => inputTokens },
  { title: 'repeated text, %', value: ({ repeatedShare }) => Math.round(repeatedShare * 100) },
  { title: 'cost, US cents', value: ({ costUsd }) => costUsd * 100 },
];
const TITLES = COLUMNS.map(({ title }) => title);
const MAX_LISTED_LINES = 20;

export function reviewsSection({ origins, contextTokens = 0, pulls }: ReviewsReport): string {
  const sum = (count: (pull: PullReport) => number) => number(pulls.reduce((all, pull) => all + count(pull), 0));
  const row = (title: string, pick: (values: readonly number[]) => number) => [
    title,
    ...COLUMNS.map(({ value }) => number(pick(pulls.map(value)))),
  ];
  const from = origins.length === 0 ? '' : ` of ${origins.map((origin) => `\`${origin}\``).join(' and ')}`;
  return `${pulls.length} pull requests${from} go through one node with the default generals and models ([method](testing.md#reviews-of-real-pull-requests)). The model has a context of ${number(contextTokens)} tokens of ${BYTES_PER_TOKEN} bytes, calls no tool and finds nothing, and no input is priced as cached. Of ${sum(({ lines }) => lines)} changed lines of source, ${sum(({ missing }) => missing.length)} were in no answered prompt of the code reviewer, and ${sum(({ masked }) => masked.length)} arrived masked. Files that are not source: ${sum(({ excluded }) => excluded.length)}.

${table(['per pull request', ...TITLES], [row('median', median), row('maximum', (values) => Math.max(...values))])}`;
}

export function pullsTable(pulls: readonly PullReport[]): string {
  const rows = pulls.map((pull) => [pull.name, ...COLUMNS.map(({ value }) => number(value(pull)))]);
  return table(['pull request', ...TITLES], rows);
}

export function describePull(pull: PullReport): string {
  const checks = Object.entries(pull.checks).map(([name, conclusion]) => `${name}: ${conclusion}`);
  const lists = {
    checks,
    'not source': pull.excluded,
    masked: shortened(pull.masked),
    MISSING: shortened(pull.missing),
  };
  return [
    COLUMNS.map(({ title, value }) => `${title}: ${number(value(pull))}`).join('; '),
    ...(pull.unansweredCalls > 0 ? [`calls refused or cut off: ${pull.unansweredCalls}`] : []),
    ...Object.entries(lists).flatMap(([title, items]) => (items.length === 0 ? [] : `${title}: ${items.join(', ')}`)),
  ]
    .map((line) => `  ${line}`)
    .join('\n');
}

export function describeCalls(calls: readonly ModelCall[]): string {
  const described = calls.map(({ prompt, status, finishReason = 'none', answer }) => {
    const general = /You are ([\w-]+)/.exec(prompt)?.[1] ?? 'a general';
    return `--- the model to ${general} (status ${status}, finish reason ${finishReason})\n${answer}`;
  });
  return described.join('\n');
}

export function describePage({ checks, comments, remarks }: PullPage): string {
  const parts = [
    ...checks.map(({ name, conclusion, title, summary }) => `--- check ${name}: ${conclusion}\n${title}\n${summary}`),
    ...comments.map((comment) => `--- comment\n${comment}`),
    ...remarks.map((remark) => `--- remark on ${remark}`),
  ];
  return parts.length === 0 ? '--- the pull request shows nothing' : parts.join('\n');
}

function shortened(lines: readonly string[]): readonly string[] {
  const rest = lines.length - MAX_LISTED_LINES;
  return rest > 0 ? [...lines.slice(0, MAX_LISTED_LINES), `and ${rest} more`] : lines;
}
