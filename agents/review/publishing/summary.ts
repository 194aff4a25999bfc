import { plural } from '#lib/plural.ts';
import { formatDismissed } from '#protocols/display/dismissal-text.ts';
import { formatOmittedFindings } from '#protocols/display/omitted-findings.ts';
import { countBySeverity, formatSeverityCounts } from '#protocols/display/results-text.ts';
import { formatJoined } from '#protocols/display/specialist-text.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import {
  indentBlocks,
  renderBlocks,
  renderCode,
  renderCodeBlock,
  renderIndented,
  renderInline,
  renderSuggestion,
  truncateMarkdown,
} from '../../context/markdown/outgoing.ts';
import { hasCodeBlock, joinBlocks } from '../../context/markdown/result-comment.ts';
import { formatSkippedFiles } from '../../runtime/outputs/check.ts';
import { formatDismissedList, formatNextSteps, formatOverrideNote } from '../dismissals/summary-text.ts';
import type { Override } from '../overrides/overrides.ts';
import type { Advice } from '../remarks/advice.ts';
import { isSuggestionTested } from '../remarks/proofs.ts';
import type { Review } from '../remarks/remarks.ts';
import type { ReviewGap } from './gaps.ts';
import { chooseOpeningSentence, type OpeningFacts } from './opening-sentence.ts';
import { bySeverityDesc, type RemarkAtForge, type ReviewPlan } from './plan.ts';
import { formatProof, formatProofResult } from './proof-text.ts';
import {
  formatDismissedMarker,
  formatItemMarker,
  formatSummaryMarker,
  type MarkedRemark,
  toMarkedRemark,
} from './summary-marker.ts';

export interface SummaryFacts extends Pick<ReviewPlan, 'open' | 'settled'>, Pick<OpeningFacts, 'reviews' | 'isMerged'> {
  readonly dismissed?: ReviewPlan['dismissed'];
  /** Set if a person overrode the check of `head`. */
  readonly override?: Pick<Override, 'by' | 'reason'>;
  /** Set if no review of `head` is recorded: the summary is written for a decision of a person, or after a merge. */
  readonly isUnreviewed?: boolean;
  readonly advice?: readonly Advice[];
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
  /** Set if no node may be there to answer a comment. */
  readonly isStandalone?: boolean;
  readonly redact: Redact;
}

/** Marks findings of rules, which must not pass for a model's. `legacy.ts` parses this text. */
export const RULES_SUFFIX = ' (fixed rules, without a model)';
/** Replaces the severity for a suggested test. `legacy.ts` parses this text. */
export const SUGGESTED_TEST_PREFIX = 'Test:';
const MAX_SENTENCE_CHARS = 400;
const MAX_ADVICE_CHARS = 1_000;
/** Defects that are shown expanded. The rest are collapsed. */
const MAX_UNFOLDED = 10;
/** GitHub accepts 65 535 bytes in a check, and the marker needs some. */
const MAX_BYTES = 58_000;
const MAX_LISTED_REMARKS = 300;

interface SummaryLimits {
  readonly detailChars: number;
  readonly remarks: number;
  /** Proofs that are shown with their tests. */
  readonly tests: number;
}

/** Tried in this order until the summary fits: details and tests are dropped before remarks. */
const TRUNCATION_LEVELS: readonly SummaryLimits[] = [
  { detailChars: Number.POSITIVE_INFINITY, remarks: MAX_LISTED_REMARKS, tests: 300 },
  { detailChars: 1_000, remarks: MAX_LISTED_REMARKS, tests: 10 },
  { detailChars: 1_000, remarks: MAX_LISTED_REMARKS, tests: 3 },
  { detailChars: 250, remarks: MAX_LISTED_REMARKS, tests: 1 },
  { detailChars: 0, remarks: MAX_LISTED_REMARKS, tests: 0 },
  { detailChars: 0, remarks: 150, tests: 0 },
  { detailChars: 0, remarks: 100, tests: 0 },
  { detailChars: 0, remarks: 30, tests: 0 },
  { detailChars: 0, remarks: MAX_UNFOLDED, tests: 0 },
];

function formatHeadline(facts: SummaryFacts): string {
  const defects = (facts.dismissed ?? []).flatMap(({ isWish, severity, dismissal: { by } }) =>
    isWish ? [] : { severity, by },
  );
  const dismissed = defects.length === 0 ? '' : ` · ${renderInline(formatDismissed(defects), facts.redact)}`;
  const omitted = facts.omitted > 0 && facts.open.length > 0 ? ` · ${facts.omitted} more omitted` : '';
  return `${formatOpenCount(facts)}${omitted}${dismissed}`;
}

/** Returns the number of remarks about defects, and whether the commit was fully reviewed. */
function formatOpenCount(facts: SummaryFacts): string {
  const { settled, dismissed = [], gaps, hasComplete } = facts;
  const open = facts.open.filter(({ isWish }) => !isWish);
  const isPartial = hasComplete || gaps.some((gap) => gap.isPartial);
  const gapLabel = gaps.length === 0 ? undefined : isPartial ? 'Partly reviewed' : 'Not reviewed';
  if (open.length === 0 && facts.open.length > 0) return gapLabel ?? plural(facts.open.length, 'suggested test');
  if (open.length === 0)
    return (
      gapLabel ?? (settled.length === 0 || dismissed.length > 0 ? 'No open findings' : 'All findings are addressed')
    );
  const serious = open.filter(({ severity }) => isAtLeast(severity, 'high')).length;
  const all = plural(open.length, open.length === serious ? 'serious finding' : 'finding');
  const remarks = serious === 0 || open.length === serious ? all : `${all}, ${serious} serious`;
  return gapLabel === undefined ? remarks : `${remarks} · ${gapLabel.toLowerCase()}`;
}

/** Formats the mesh's single comment on a pull request. Remarks with an inline comment are listed without details. */
export function formatReviewSummary(facts: SummaryFacts): string {
  let text = '';
  for (const limits of TRUNCATION_LEVELS) {
    text = renderWithin(facts, limits);
    if (Buffer.byteLength(text) <= MAX_BYTES) break;
  }
  return text;
}

function renderWithin(facts: SummaryFacts, limits: SummaryLimits): string {
  const { open, settled, dismissed = [], override, head, gaps, omitted, redact } = facts;
  const omitsSettledCount = open.length + gaps.length + dismissed.length === 0 || settled.length === 0;
  const gapNotes = [...Map.groupBy(gaps, ({ text }) => text)].map(
    ([text, same]) => `> ${same.map(({ title }) => renderInline(title, redact)).join(', ')}: ${text}`,
  );
  const sorted = open.toSorted((a, b) => Number(isReproduced(b)) - Number(isReproduced(a)) || bySeverityDesc(a, b));
  const withTest = sorted.filter(({ proof, isProofOnLine }) => proof?.test && !isProofOnLine).slice(0, limits.tests);
  const [defects, testSuggestions] = [sorted.filter(({ isWish }) => !isWish), sorted.filter(({ isWish }) => isWish)];
  const format = (remarks: readonly RemarkAtForge[]) =>
    remarks.map((remark) => formatItem(remark, facts, { ...limits, hasEvidence: withTest.includes(remark) }));
  const items = format(defects.slice(0, limits.remarks));
  const folded = items.splice(MAX_UNFOLDED);
  const suggestionItems = format(testSuggestions.slice(0, Math.max(0, limits.remarks - defects.length)));
  const cut = open.length - items.length - folded.length - suggestionItems.length;
  const invitation =
    facts.isStandalone || facts.isMerged ? '' : ' A maintainer can comment `/mindmesh review` for another review.';
  const commit = facts.isUnreviewed
    ? 'These findings are from earlier reviews.'
    : `Commit ${renderCode(head.slice(0, 7), redact)}.`;
  const verdict = truncateMarkdown(renderInline(chooseOpeningSentence(facts), redact), MAX_SENTENCE_CHARS);
  return joinBlocks([
    `### ${formatHeadline(facts)}`,
    verdict && `**Verdict:** ${verdict}`,
    override === undefined ? '' : formatOverrideNote(override, redact),
    ...(facts.advice ?? []).map((each) => formatAdvice(each, facts)),
    ...gapNotes,
    joinItems(items),
    fold(`${folded.length} more`, folded),
    fold(plural(suggestionItems.length, 'suggested test'), suggestionItems),
    cut + omitted > 0 ? formatOmittedFindings(cut + omitted) : '',
    omitsSettledCount
      ? ''
      : `${plural(settled.length, 'earlier finding')} ${settled.length === 1 ? 'is' : 'are'} addressed.`,
    override === undefined ? formatNextSteps(sorted, facts) : '',
    formatDismissedList(dismissed, redact),
    ...formatCaveats(facts.reviews ?? [], redact),
    `<sub>${commit}${invitation}</sub>`,
    formatDismissedMarker(dismissed.slice(0, Math.max(0, limits.remarks - open.length)), redact),
    open.length === 0 ? '' : formatSummaryMarker([...items, ...folded, ...suggestionItems].map(({ marked }) => marked)),
  ]);
}

function isReproduced({ proof }: RemarkAtForge): boolean {
  return proof?.result === 'reproduced';
}

function formatAdvice({ title, head, text }: Advice, { head: current, redact }: SummaryFacts): string {
  const commit =
    head === current ? '' : ` (about the earlier commit ${renderCode(head.slice(0, 7), redact)}, may be outdated)`;
  return `**${renderInline(title, redact)}${commit}:** ${truncateMarkdown(renderInline(text, redact), MAX_ADVICE_CHARS)}`;
}

/** Tells the author why specialists joined, and what the models were not shown. */
export function formatCaveats(reviews: readonly Review[], redact: Redact): string[] {
  const joins = reviews.flatMap(({ note, joined }) => (joined === undefined ? [] : formatJoined(note.title, joined)));
  const caveats = new Set([...joins, ...reviews.flatMap((review) => review.caveats ?? [])]);
  // A general may name a file that the others skip.
  const lists = reviews.filter(({ read }) => read === 'model').map(({ skipped = [] }) => skipped);
  const [fewest = []] = lists.sort((a, b) => a.length - b.length);
  const skipped = fewest.length === 0 ? [] : [formatSkippedFiles(fewest, redact)];
  const texts = [...caveats].map((text) => truncateMarkdown(renderInline(text, redact), MAX_SENTENCE_CHARS));
  return [...texts, ...skipped].map((text) => `<sub>${text}</sub>`);
}

interface ListItem {
  readonly text: string;
  readonly marked: MarkedRemark;
}

function joinItems(items: readonly ListItem[]): string {
  return items.map(({ text }) => text).join('\n');
}

function fold(label: string, items: readonly ListItem[]): string {
  return items.length === 0 ? '' : joinBlocks([`<details><summary>${label}</summary>`, joinItems(items), '</details>']);
}

interface ItemLimits extends Pick<SummaryLimits, 'detailChars'> {
  /** Whether its proof is shown with the test. */
  readonly hasEvidence: boolean;
}

function formatItem(remark: RemarkAtForge, facts: SummaryFacts, { detailChars, hasEvidence }: ItemLimits): ListItem {
  const { severity, title, posted, isWish, proof } = remark;
  const { redact, repositoryUrl } = facts;
  const location = formatLocation(remark, repositoryUrl, redact);
  const id = renderCode(formatFindingId(remark.id), redact);
  const mark = ` <sub>${id}, ${formatFinders(remark, facts)}</sub> ${formatItemMarker(remark)}`;
  // An inline comment already has the details.
  const isBrief = posted === 'on its line' || detailChars === 0;
  const withFix = joinBlocks([remark.detail, formatPlainFix(remark, redact)]);
  const detail = isBrief ? '' : withFix.length <= detailChars ? withFix : remark.detail;
  const isBlock = (hasCodeBlock(detail) || (proof !== undefined && detail !== '')) && detail.length <= detailChars;
  const inlineDetail =
    detail === '' || isBlock ? '' : `: ${truncateMarkdown(renderInline(detail, redact), detailChars)}`;
  const below = isBlock ? `\n${renderIndented(detail, redact)}` : '';
  const start = `- ${isWish ? SUGGESTED_TEST_PREFIX : `**${severity}**`} ${renderInline(title, redact)}`;
  const text = `${start}${inlineDetail}${location}${mark}${below}`;
  const range: MarkedRemark['detail'] = isBlock
    ? [text.length - below.length, text.length]
    : [start.length + ': '.length, start.length + inlineDetail.length];
  const proofBlocks = formatItemProof(remark, { showsFix: isBlock && detail === withFix, hasEvidence }, facts);
  return {
    text: proofBlocks === '' ? text : `${text}${isBlock ? '\n\n' : '\n'}${indentBlocks(proofBlocks)}`,
    marked: toMarkedRemark(remark, detail === '' ? undefined : range, redact),
  };
}

function formatItemProof(
  remark: RemarkAtForge,
  { showsFix, hasEvidence }: { readonly showsFix: boolean; readonly hasEvidence: boolean },
  facts: SummaryFacts,
): string {
  const { proof, isProofOnLine } = remark;
  if (proof === undefined) return '';
  if (isProofOnLine) return formatProofResult(proof, facts);
  return formatProof(proof, { isTested: showsFix && isSuggestionTested(remark, proof), hasEvidence }, facts);
}

function formatFinders({ by, isByRules }: RemarkAtForge, { titles, redact }: Pick<SummaryFacts, 'titles' | 'redact'>) {
  const who = by.map((general) => renderInline(titles.get(general) ?? general, redact)).join(', ');
  return `${who}${isByRules ? RULES_SUFFIX : ''}`;
}

/** Formats a fix that people have to make by hand. Its lines are those of the commit that the remark is about. */
export function formatPlainFix({ line, fix, lineNow }: RemarkAtForge, redact: Redact): string {
  if (line === undefined || fix === undefined) return '';
  const from = lineNow ?? line;
  const range = fix.endLine === line ? `line ${from}` : `lines ${from} to ${from + fix.endLine - line}`;
  if (fix.replacement.trim() === '') return `Suggested fix: delete ${range}.`;
  return `Suggested fix for ${range}:\n\n${renderCodeBlock(fix.replacement, redact)}`;
}

function formatLocation(
  { path, line, head, isInChange }: RemarkAtForge,
  repositoryUrl: string,
  redact: Redact,
): string {
  if (path === undefined) return '';
  if (line === undefined || !isInChange)
    return ` (${renderCode(line === undefined ? path : `${path}:${line}`, redact)})`;
  // A parenthesis would end the link's URL.
  const file = encodeURI(path).replaceAll(/[?#()]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  const page = `${repositoryUrl}/blob/${head}/${file}#L${line}`;
  return ` ([${renderCode(`${path}:${line}`, redact)}](${redact(page)}))`;
}

/** Formats an inline comment. A posted one is read back by this layout, with its severity in the last line. */
export function formatLineComment(remark: RemarkAtForge, facts: Pick<SummaryFacts, 'titles' | 'redact'>): string {
  const { severity, title, detail, suggestion } = remark;
  const { redact } = facts;
  const format = (fix: string) =>
    joinBlocks([
      `**${severity.charAt(0).toUpperCase()}${severity.slice(1)}: ${renderInline(title, redact)}**`,
      renderBlocks(detail, redact),
      fix,
      `<sub>${severity} · ${formatFinders(remark, facts)}</sub>`,
    ]);
  const block = suggestion && renderSuggestion(suggestion.lines, redact);
  // The whole comment is masked again when it is posted.
  const isIntact = block !== undefined && redact(format(block)).includes(block);
  return format(isIntact ? block : formatPlainFix(remark, redact));
}

/** Formats the body of a review, which accompanies its line comments. */
export function formatReviewText({ lines, blocking }: Pick<ReviewPlan, 'lines' | 'blocking'>, redact: Redact): string {
  const others = blocking.map(({ severity, title }) => `- **${severity}** ${renderInline(title, redact)}`);
  const counts = formatSeverityCounts(countBySeverity(lines));
  return joinBlocks([counts && `New findings in the code: ${counts}.`, others.join('\n')]);
}
