import { plural } from '#lib/plural.ts';
import type { LocalGeneralReview, LocalReviewView, ReviewFinding, ReviewUsage } from '#protocols/api/review.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import { formatUnreadFiles } from '#protocols/work/incomplete.ts';
import { formatElapsed } from '../output/humanize.ts';
import type { Paint } from '../output/paint.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { defuseCommands, sanitize } from '../output/sanitize.ts';
import { wrap, wrapHanging } from '../output/wrap.ts';
import { formatProof, toVisibleCode } from './review-proof.ts';

/** Longer lines of prose are hard to read. */
const MAX_WIDTH = 100;

export const reviewRendering: Rendering<LocalReviewView> = {
  table: (view, display) => {
    const shown = view.findings.filter(({ kind }) => kind === 'defect' || display.wide);
    const suggestedTests = view.findings.filter((finding) => !shown.includes(finding));
    return joinBlocks([
      formatVerdict(view, display),
      ...shown.map((finding) => formatFinding(finding, view, display)),
      display.wide ? formatAnswers(view, display) : [],
      formatSuggestedTests(suggestedTests, display),
      formatFooter(view, display),
    ]);
  },
  names: ({ findings }) => findings.map((finding) => `${formatLocation(finding) || '.'}: ${finding.title}`),
};

/** Everything but the findings. */
export function formatOutcome(view: LocalReviewView, display: Display): string {
  return joinBlocks([[...formatVerdict(view, display), ...formatFooter(view, display)]]);
}

function joinBlocks(blocks: readonly (readonly string[])[]): string {
  const texts = blocks.filter(({ length }) => length > 0).map((lines) => lines.join('\n'));
  return defuseCommands(`${texts.join('\n\n')}\n`);
}

function formatVerdict({ verdict, advice, state, findings }: LocalReviewView, display: Display): string[] {
  const { paint } = display;
  const isClean = state === 'complete' && findings.every(({ kind }) => kind === 'test');
  const lines = advice.flatMap((text) => wrap(sanitize(text), widthOf(display)));
  return [paint.bold(isClean ? paint.green(verdict) : verdict), ...lines];
}

/** Lists what each model wrote besides its findings, except for the advice under the verdict. */
function formatAnswers({ generals, advice, findings }: LocalReviewView, display: Display): string[] {
  const hasSerious = findings.some(({ kind, severity }) => kind === 'defect' && isAtLeast(severity, 'high'));
  const isShown = (text: string) => advice.some((each) => each.includes(text));
  const lines = generals
    // Below a serious finding, only a hold is advice about the rollout, and that is under the verdict.
    .filter(({ name, ...by }) => getAnswerer(by).judges && !(hasSerious && hasTrait(name, 'advises-rollout')))
    .flatMap(({ title, summary, recommendations }) => {
      const texts = [summary, ...recommendations].filter((text) => !isShown(text));
      return texts.length === 0 ? [] : wrap(sanitize(`${title}: ${texts.join(' ')}`), widthOf(display));
    });
  return lines.length === 0
    ? []
    : [display.paint.dim('Summaries, written before the findings were checked:'), ...lines];
}

function formatFinding(finding: ReviewFinding, { generals }: LocalReviewView, display: Display): string[] {
  const { paint } = display;
  const { severity, kind, title, detail } = finding;
  const colour = isAtLeast(severity, 'high') ? paint.red : severity === 'medium' ? paint.yellow : paint.dim;
  const titles = finding.generals.map((name) => generals.find((each) => each.name === name)?.title ?? name);
  const by = sanitize(`${titles.join(', ')}${getAnswerer(finding).judges ? '' : ' (fixed rules)'}`);
  const origin = [sanitize(formatLocation(finding)), paint.dim(by)].filter(Boolean).join(' · ');
  const width = widthOf(display) - 2;
  const proof = finding.proof ? formatProof(finding.proof, display, width) : [];
  const body = [origin, ...formatCode(finding, paint), ...formatDetail(detail, width), ...proof];
  const mark = kind === 'test' ? paint.dim('test') : colour(severity);
  return [`${mark}  ${paint.bold(sanitize(title))}`, ...body.map((line) => `  ${line}`.trimEnd())];
}

type CodePlace = Partial<Pick<ReviewFinding, 'path' | 'line' | 'endLine' | 'code' | 'replacement'>>;

export function formatLocation({ path = '', line, endLine = line }: CodePlace): string {
  if (line === undefined) return path;
  return `${path}:${line}${endLine === line ? '' : `-${endLine}`}`;
}

/** Marks the lines of the finding, as a diff if it has a replacement. */
export function formatCode({ code, line = 0, endLine = line, replacement }: CodePlace, paint: Paint): string[] {
  if (code === undefined) return [];
  const lastLine = code.firstLine + code.lines.length - 1;
  const row = (mark: string, number: number | '', text: string) =>
    `${mark} ${String(number).padStart(String(lastLine).length)} | ${toVisibleCode(text)}`.trimEnd();
  const added = replacement ? replacement.replace(/\r?\n$/, '').split('\n') : [];
  return code.lines.flatMap((text, i) => {
    const number = code.firstLine + i;
    if (number < line || number > endLine) return [paint.dim(row(' ', number, text))];
    if (replacement === undefined) return [row('>', number, text)];
    const after = number === Math.min(endLine, lastLine) ? added : [];
    return [paint.red(row('-', number, text)), ...after.map((each) => paint.green(row('+', '', each)))];
  });
}

/** Wraps prose, and leaves fenced code as it is. */
export function formatDetail(markdown: string, width: number): string[] {
  let isCode = false;
  return markdown.split('\n').flatMap((line) => {
    if (/^\s*(```[^`]*|~~~.*)$/.test(line)) {
      isCode = !isCode;
      return [];
    }
    return isCode ? [`  ${toVisibleCode(line)}`] : wrap(sanitize(line), width);
  });
}

function formatSuggestedTests(tests: readonly ReviewFinding[], display: Display): string[] {
  const lines = tests.flatMap((each) =>
    wrapHanging('  - ', sanitize([each.title, formatLocation(each)].filter(Boolean).join(' · ')), widthOf(display)),
  );
  return tests.length === 0 ? [] : [`${plural(tests.length, 'suggested test')}:`, ...lines];
}

function formatFooter(view: LocalReviewView, display: Display): string[] {
  const { generals, notes, posted, refusals, change, usage, proofUsage, durationMs } = view;
  const passed = Map.groupBy(
    generals.filter(({ state }) => state === 'passed'),
    ({ summary }) => summary,
  );
  const outcome = refusals
    ? 'shows this review, except for the refused writes above'
    : 'is up to date with this review';
  const sentences = [
    ...[...passed].map(
      ([why, same]) => `Skipped without calling a model: ${listTitles(same)} (${why.replace(/\.$/, '')}).`,
    ),
    ...notes,
    ...(posted === true ? [`${change.url} ${outcome}.`] : []),
  ];
  return [
    ...formatGaps(generals, display),
    ...sentences.flatMap((text) => wrap(sanitize(text), widthOf(display))),
    ...(generals.length > 0 ? [display.paint.dim(`Cost: ${formatCost(usage)} · ${formatElapsed(durationMs)}`)] : []),
    ...(proofUsage?.calls ? [display.paint.dim(`Of that, proofs: ${formatCost(proofUsage)}`)] : []),
  ];
}

/** Generals that failed for the same reason are listed together. */
function formatGaps(generals: readonly LocalGeneralReview[], display: Display): string[] {
  const incomplete = generals.filter(({ problem }) => problem !== undefined);
  const groups = Map.groupBy(incomplete, ({ state, problem, unread }) => JSON.stringify([state, problem, unread]));
  return [...groups.values()].flatMap((group) => {
    const [{ state, problem = '', fix = '', unread } = {}] = group;
    const field = (name: string, text: string) =>
      text === '' ? [] : wrapHanging(`  ${name}: `, sanitize(text), widthOf(display));
    return [
      display.paint.yellow(`${state === 'partial' ? 'Partly' : 'Not'} reviewed by ${sanitize(listTitles(group))}`),
      ...field('why', problem),
      ...field('unread', formatUnreadFiles({ unread })),
      ...field('fix', fix),
    ];
  });
}

function listTitles(generals: readonly LocalGeneralReview[]): string {
  return generals.map(({ title }) => title).join(', ');
}

export function formatCost({ calls, promptTokens, completionTokens, costUsd, models, unpriced }: ReviewUsage): string {
  if (calls === 0) return '$0';
  const dollars = formatUsd(costUsd, costUsd < 0.1 ? 4 : 2);
  const note = `no price for ${unpriced.join(', ')}`;
  const cost = unpriced.length === 0 ? dollars : costUsd === 0 ? `unknown (${note})` : `over ${dollars} (${note})`;
  const tokens = `${promptTokens} tokens in, ${completionTokens} out`;
  return sanitize(`${cost} · ${plural(calls, 'call')} to ${models.join(', ')} · ${tokens}`);
}

/** A terminal without a window, as in CI, reports no columns. */
function widthOf({ width }: Display): number {
  return Math.min(width || MAX_WIDTH, MAX_WIDTH);
}
