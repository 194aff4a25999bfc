import { median } from '../median.ts';
import { findGeneral } from '../reviews/coverage.ts';
import type { FirstRequests } from '../reviews/first-request.ts';
import { BYTES_PER_TOKEN } from '../reviews/prompt-cache.ts';
import type { PullPage } from '../reviews/pull-page.ts';
import type { ModelCall } from '../reviews/recorder.ts';
import type { PullReport, ReviewsReport } from '../reviews/report.ts';
import type { Spending } from '../reviews/spending.ts';
import { number, table } from './markdown.ts';

interface Column<T> {
  readonly title: string;
  readonly value: (pull: T) => number;
}

const SPENDING: readonly Column<Spending>[] = [
  { title: 'calls', value: ({ calls }) => calls },
  { title: 'input tokens', value: ({ inputTokens }) => inputTokens },
  { title: 'read from the cache, %', value: (pull) => toPercent(pull.cachedTokens, pull.inputTokens) },
  { title: 'cost of input, US cents', value: ({ inputCostUsd }) => inputCostUsd * 100 },
];
const COLUMNS: readonly Column<PullReport>[] = [
  { title: 'changed lines', value: ({ lines }) => lines },
  { title: 'in the first prompt', value: ({ firstPromptLines }) => firstPromptLines },
  { title: 'missing', value: ({ missing }) => missing.length },
  { title: 'masked', value: ({ masked }) => masked.length },
  ...SPENDING,
];
const WARM_CASES = [
  { key: 'warm', title: 'soon after another review' },
  { key: 'push', title: 'a push of four lines' },
] as const;
const MAX_LISTED_LINES = 20;

export function reviewsSection(report: ReviewsReport): string {
  const { origins, contextTokens, findsDefect, pulls, prAgent } = report;
  const sum = (count: (pull: PullReport) => number) => number(pulls.reduce((all, pull) => all + count(pull), 0));
  const row = (who: string, spendings: readonly Spending[]) => [
    who,
    ...SPENDING.map(({ value }) => describeSpread(spendings.map(value))),
  ];
  const rows = [
    row('mindmesh', pulls),
    ...WARM_CASES.flatMap(({ key, title }) => {
      const spendings = pulls.flatMap((pull) => pull[key] ?? []);
      return spendings.length === 0 ? [] : [row(`mindmesh, ${title}`, spendings)];
    }),
    ...(prAgent ? [row(`PR-Agent ${prAgent.version}, \`review\` and \`improve\``, prAgent.pulls)] : []),
  ];
  const from = origins.length === 0 ? '' : ` of ${origins.map((origin) => `\`${origin}\``).join(', ')}`;
  const context = contextTokens === undefined ? '' : ` has a context of ${number(contextTokens)} tokens,`;
  const whole = pulls.filter(({ lines, firstPromptLines }) => firstPromptLines === lines).length;
  const share = median(pulls.map(({ firstPromptLines, lines }) => toPercent(firstPromptLines, lines)));
  return [
    `${pulls.length} pull requests${from} go through one node with \`routing.reviewers: one\` and the default models ([method](testing.md#reviews-of-real-pull-requests)). A scripted model${context} calls no tool, finds ${findsDefect ? 'one defect' : 'nothing'} in each, and caches prompts by OpenAI's rules; a token is ${BYTES_PER_TOKEN} bytes. This measures what a review asks for, not how good it is.`,
    table(['per pull request: median (maximum)', ...SPENDING.map(({ title }) => title)], rows),
    `The code reviewer's first prompt has ${share} % of the changed lines of source (median), and all of them in ${whole} of ${pulls.length} pull requests. Of ${sum(({ lines }) => lines)} such lines, ${sum(({ missing }) => missing.length)} were in none of its answered prompts, and ${sum(({ masked }) => masked.length)} arrived masked.`,
    ...(report.firstRequests ? [describeFirstRequests(report.firstRequests)] : []),
  ].join('\n\n');
}

function describeFirstRequests({ files, pulls }: FirstRequests): string {
  const ours = `From its start to its first request, \`mindmesh review --base --head\` takes ${describeSpread(pulls.map(({ ms }) => ms))} ms for ${pulls.length} pull requests of the largest repository, which has ${number(files)} files.`;
  const theirs = pulls.flatMap(({ prAgentMs }) => prAgentMs ?? []);
  if (theirs.length === 0) return ours;
  const ratio = median(pulls.map(({ ms, prAgentMs = Number.NaN }) => ms / prAgentMs));
  return `${ours} PR-Agent's \`review\` takes ${describeSpread(theirs)} ms; mindmesh ÷ it: ${ratio.toFixed(2)}.`;
}

function describeSpread(values: readonly number[]): string {
  return `${number(median(values))} (${number(Math.max(...values))})`;
}

/** Rounds down, so that 100 means all. */
function toPercent(part: number, all: number): number {
  return all === 0 ? 0 : Math.floor((part * 100) / all);
}

export function pullsTable({ pulls, prAgent }: ReviewsReport): string {
  const beside = prAgent === undefined ? [] : SPENDING;
  const rows = pulls.map((pull, i) => {
    const theirs = prAgent?.pulls[i];
    const values = [
      ...COLUMNS.map(({ value }) => value(pull)),
      ...(theirs ? beside.map(({ value }) => value(theirs)) : []),
    ];
    return [pull.name, ...values.map(number)];
  });
  const titles = [...COLUMNS.map(({ title }) => title), ...beside.map(({ title }) => `PR-Agent: ${title}`)];
  return table(['pull request', ...titles], rows);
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
    ...WARM_CASES.flatMap(({ key, title }) => {
      const spending = pull[key];
      return spending
        ? `${title}: ${SPENDING.map((each) => `${each.title}: ${number(each.value(spending))}`).join('; ')}`
        : [];
    }),
    ...(pull.unansweredCalls > 0 ? [`calls refused or cut off: ${pull.unansweredCalls}`] : []),
    ...Object.entries(lists).flatMap(([title, items]) => (items.length === 0 ? [] : `${title}: ${items.join(', ')}`)),
  ]
    .map((line) => `  ${line}`)
    .join('\n');
}

export function describeCalls(calls: readonly ModelCall[]): string {
  const described = calls.map(({ prompt, status, finishReason = 'none', answer }) => {
    const general = findGeneral(prompt) ?? 'a node';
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
