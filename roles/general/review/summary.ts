import { isAtLeast } from '../../../protocols/event-constants.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { renderBlocks, renderCode, renderIndented, renderInline, truncateMarkdown } from '../markdown/outgoing.ts';
import { hasCodeBlock, joinBlocks } from '../markdown/result-comment.ts';
import type { ReviewGap } from './gaps.ts';
import type { RemarkAtForge, ReviewPlan } from './plan.ts';

export interface SummaryFacts extends Pick<ReviewPlan, 'open' | 'settled'> {
  /** Reviewed commit. */
  readonly head: string;
  /** General → title. */
  readonly titles: ReadonlyMap<string, string>;
  readonly gaps: readonly ReviewGap[];
  /** Whether some general has fully reviewed the commit. */
  readonly hasComplete: boolean;
  /** Number of findings that did not fit into their records. */
  readonly omitted: number;
  /** URL of the repository's page, without a trailing slash. */
  readonly repositoryUrl: string;
  readonly redact: Redact;
}

/** Marks answers by rules, which must not pass for a model's. */
export const RULES_SUFFIX = ' (fixed rules, without a model)';
/** Remarks of one general that are shown at once. Further ones are folded. */
const MAX_UNFOLDED = 10;
/** GitHub accepts 65 535 bytes in a check, and the marker needs some. */
const MAX_BYTES = 58_000;

interface SummaryLimits {
  readonly detailChars: number;
  /** Remarks of one general. */
  readonly remarks: number;
}

/** Tried in this order until the summary fits: details are dropped before remarks. */
const TRUNCATION_LEVELS: readonly SummaryLimits[] = [
  { detailChars: Number.POSITIVE_INFINITY, remarks: 100 },
  { detailChars: 1_000, remarks: 100 },
  { detailChars: 250, remarks: 100 },
  { detailChars: 0, remarks: 100 },
  { detailChars: 0, remarks: 30 },
  { detailChars: 0, remarks: MAX_UNFOLDED },
];

/** Returns a headline with the number of remarks, and whether the commit was fully reviewed. */
export function formatHeadline(facts: Pick<SummaryFacts, 'open' | 'settled' | 'gaps' | 'hasComplete'>): string {
  const { open, settled, gaps, hasComplete } = facts;
  const isPartial = hasComplete || gaps.some((gap) => gap.isPartial);
  const gapLabel = gaps.length === 0 ? undefined : isPartial ? 'Partly reviewed' : 'Not reviewed';
  if (open.length === 0) return gapLabel ?? (settled.length === 0 ? 'Nothing is open' : 'All remarks are settled');
  const serious = open.filter(({ severity }) => isAtLeast(severity, 'high')).length;
  const all = pluralize(open.length, open.length === serious ? 'serious remark' : 'remark');
  const remarks = serious === 0 || open.length === serious ? all : `${all}, ${serious} serious`;
  return gapLabel === undefined ? remarks : `${remarks} · ${gapLabel.toLowerCase()}`;
}

/**
 * Formats the mesh's single comment on a pull request. Remarks on lines are only listed. `restore-remarks.ts` parses it
 * back.
 */
export function formatReviewSummary(facts: SummaryFacts): string {
  let text = '';
  for (const limits of TRUNCATION_LEVELS) {
    text = renderWithin(facts, limits);
    if (Buffer.byteLength(text) <= MAX_BYTES) break;
  }
  return text;
}

function renderWithin(facts: SummaryFacts, limits: SummaryLimits): string {
  const { open, settled, head, gaps, omitted, redact } = facts;
  const groups = Map.groupBy(open, ({ by }) => by[0] ?? '');
  const omitsSettledCount = (open.length === 0 && gaps.length === 0) || settled.length === 0;
  const gapNotes = [...Map.groupBy(gaps, ({ text }) => text)].map(
    ([text, same]) => `> ${same.map(({ title }) => renderInline(title, redact)).join(', ')}: ${text}`,
  );
  return joinBlocks([
    `### ${formatHeadline(facts)}`,
    ...gapNotes,
    ...[...groups].map(([general, remarks]) => formatSection(general, remarks, facts, limits)),
    omitted === 0 ? '' : `Less severe findings that were left out: ${omitted}.`,
    omitsSettledCount
      ? ''
      : `${pluralize(settled.length, 'earlier remark')} ${settled.length === 1 ? 'is' : 'are'} settled.`,
    `<sub>Commit ${renderCode(head.slice(0, 7))}. Comment \`/mindmesh review\` for another review.</sub>`,
  ]);
}

function formatSection(
  general: string,
  remarks: readonly RemarkAtForge[],
  facts: SummaryFacts,
  limits: SummaryLimits,
): string {
  const { titles, redact } = facts;
  const judged = remarks.filter(({ isOfChecks }) => isOfChecks !== true);
  const engineSuffix = judged.length > 0 && judged.every(({ isByRules }) => isByRules) ? RULES_SUFFIX : '';
  const lines = remarks.slice(0, limits.remarks).map((remark) => formatItem(remark, facts, limits));
  const folded = lines.splice(MAX_UNFOLDED);
  const cut = remarks.length - limits.remarks;
  return joinBlocks([
    [`**${renderInline(titles.get(general) ?? (general || 'Earlier'), redact)}**${engineSuffix}`, ...lines].join('\n'),
    ...(folded.length === 0
      ? []
      : [`<details><summary>${folded.length} less serious</summary>`, folded.join('\n'), '</details>']),
    cut > 0 ? `And ${cut} less serious, for which there is no room.` : '',
  ]);
}

function formatItem(
  remark: RemarkAtForge,
  { titles, redact, repositoryUrl }: SummaryFacts,
  { detailChars }: SummaryLimits,
): string {
  const { id, severity, title, by, posted, isBlocking, isOfChecks } = remark;
  const location = formatLocation(remark, repositoryUrl, redact);
  const others = by.slice(1).map((general) => renderInline(titles.get(general) ?? general, redact));
  const also = others.length === 0 ? '' : ` · also ${others.join(', ')}`;
  const mark = isOfChecks === true ? '' : ` <!-- remark=${id}${isBlocking ? ' blocking' : ''} -->`;
  // The details are on the line.
  const detail = posted === 'on its line' || detailChars === 0 ? '' : remark.detail;
  const isBlock = hasCodeBlock(detail) && detail.length <= detailChars;
  const inlineDetail =
    detail === '' || isBlock ? '' : `: ${truncateMarkdown(renderInline(detail, redact), detailChars)}`;
  const below = isBlock ? `\n${renderIndented(detail, redact)}` : '';
  return `- **${severity}** ${renderInline(title, redact)}${inlineDetail}${location}${also}${mark}${below}`;
}

function formatLocation(
  { path, line, head, isInChange, isOfChecks }: RemarkAtForge,
  repositoryUrl: string,
  redact: Redact,
): string {
  if (path === undefined || isOfChecks === true) return '';
  if (line === undefined || !isInChange)
    return ` (${renderCode(line === undefined ? path : `${path}:${line}`, redact)})`;
  // A parenthesis would end the link's URL.
  const file = encodeURI(path).replaceAll(/[?#()]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  const page = `${repositoryUrl}/blob/${head}/${file}#L${line}`;
  return ` ([${renderCode(`${path}:${line}`, redact)}](${redact(page)}))`;
}

/** Formats a remark as a line comment. */
export function formatLineComment(
  { severity, title, detail, by, isByRules }: RemarkAtForge,
  { titles, redact }: Pick<SummaryFacts, 'titles' | 'redact'>,
) {
  const who = by.map((general) => renderInline(titles.get(general) ?? general, redact)).join(', ');
  return `**${renderInline(title, redact)}**\n\n${renderBlocks(detail, redact)}\n\n<sub>${severity} · ${who}${isByRules ? RULES_SUFFIX : ''}</sub>`;
}

/** Formats the body of a review, which accompanies its line comments. */
export function formatReviewText({ lines, blocking }: Pick<ReviewPlan, 'lines' | 'blocking'>, redact: Redact): string {
  const others = blocking.map(({ severity, title }) => `- **${severity}** ${renderInline(title, redact)}`);
  return joinBlocks([lines.length === 0 ? '' : `${pluralize(lines.length, 'remark')} on lines.`, others.join('\n')]);
}

function pluralize(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? '' : 's'}`;
}
