import { isAtLeast } from '../../../protocols/event-words.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { code, indented, oneLine, plain, shortened } from '../markdown/outgoing.ts';
import { hasCodeBlock, joined } from '../markdown/result-comment.ts';
import type { Gap } from './gaps.ts';
import type { Plan, RemarkAtForge } from './plan.ts';

export interface SummaryFacts extends Pick<Plan, 'open' | 'settled'> {
  /** Reviewed commit. */
  readonly head: string;
  /** General → title. */
  readonly titles: ReadonlyMap<string, string>;
  readonly gaps: readonly Gap[];
  /** Whether some general has reviewed the commit whole. */
  readonly hasComplete: boolean;
  /** Number of findings that their records had no room for. */
  readonly omitted: number;
  /** Address of the repository's page, without a trailing slash. */
  readonly site: string;
  readonly redact: Redact;
}

/** Marks answers by rules, which must not pass for a model's. */
export const BY_RULES = ' (fixed rules, without a model)';
/** Remarks of one general that are shown at once. Further ones are folded. */
const MAX_UNFOLDED = 10;
/** GitHub takes 65 535 bytes in a check, and the marker needs some. */
const MAX_BYTES = 58_000;

interface Fit {
  readonly detailChars: number;
  /** Remarks of one general. */
  readonly remarks: number;
}

/** Tried in this order until the summary fits: details go before remarks do. */
const FITS: readonly Fit[] = [
  { detailChars: Number.POSITIVE_INFINITY, remarks: 100 },
  { detailChars: 1_000, remarks: 100 },
  { detailChars: 250, remarks: 100 },
  { detailChars: 0, remarks: 100 },
  { detailChars: 0, remarks: 30 },
  { detailChars: 0, remarks: MAX_UNFOLDED },
];

/** Returns a headline with the number of remarks, and whether the commit was reviewed whole. */
export function headlineOf(facts: Pick<SummaryFacts, 'open' | 'settled' | 'gaps' | 'hasComplete'>): string {
  const { open, settled, gaps, hasComplete } = facts;
  const isPartial = hasComplete || gaps.some((gap) => gap.isPartial);
  const lack = gaps.length === 0 ? undefined : isPartial ? 'Partly reviewed' : 'Not reviewed';
  if (open.length === 0) return lack ?? (settled.length === 0 ? 'Nothing is open' : 'All remarks are settled');
  const serious = open.filter(({ severity }) => isAtLeast(severity, 'high')).length;
  const all = count(open.length, open.length === serious ? 'serious remark' : 'remark');
  const remarks = serious === 0 || open.length === serious ? all : `${all}, ${serious} serious`;
  return lack === undefined ? remarks : `${remarks} · ${lack.toLowerCase()}`;
}

/** Writes the mesh's single comment at a pull request. Remarks on lines are only listed. `restored.ts` reads it back. */
export function summaryOf(facts: SummaryFacts): string {
  let text = '';
  for (const fit of FITS) {
    text = fitted(facts, fit);
    if (Buffer.byteLength(text) <= MAX_BYTES) break;
  }
  return text;
}

function fitted(facts: SummaryFacts, fit: Fit): string {
  const { open, settled, head, gaps, omitted, redact } = facts;
  const groups = Map.groupBy(open, ({ by }) => by[0] ?? '');
  const isAllSaid = (open.length === 0 && gaps.length === 0) || settled.length === 0;
  const lacks = [...Map.groupBy(gaps, ({ text }) => text)].map(
    ([text, same]) => `> ${same.map(({ title }) => oneLine(title, redact)).join(', ')}: ${text}`,
  );
  return joined([
    `### ${headlineOf(facts)}`,
    ...lacks,
    ...[...groups].map(([general, remarks]) => sectionOf(general, remarks, facts, fit)),
    omitted === 0 ? '' : `Less severe findings that were left out: ${omitted}.`,
    isAllSaid ? '' : `${count(settled.length, 'earlier remark')} ${settled.length === 1 ? 'is' : 'are'} settled.`,
    `<sub>Commit ${code(head.slice(0, 7))}. Comment \`/mindmesh review\` for another review.</sub>`,
  ]);
}

function sectionOf(general: string, remarks: readonly RemarkAtForge[], facts: SummaryFacts, fit: Fit): string {
  const { titles, redact } = facts;
  const judged = remarks.filter(({ isOfChecks }) => isOfChecks !== true);
  const how = judged.length > 0 && judged.every(({ isByRules }) => isByRules) ? BY_RULES : '';
  const lines = remarks.slice(0, fit.remarks).map((remark) => lineOf(remark, facts, fit));
  const folded = lines.splice(MAX_UNFOLDED);
  const cut = remarks.length - fit.remarks;
  return joined([
    [`**${oneLine(titles.get(general) ?? (general || 'Earlier'), redact)}**${how}`, ...lines].join('\n'),
    ...(folded.length === 0
      ? []
      : [`<details><summary>${folded.length} less serious</summary>`, folded.join('\n'), '</details>']),
    cut > 0 ? `And ${cut} less serious, for which there is no room.` : '',
  ]);
}

function lineOf(remark: RemarkAtForge, { titles, redact, site }: SummaryFacts, { detailChars }: Fit): string {
  const { id, severity, title, by, posted, isGrave, isOfChecks } = remark;
  const place = placeOf(remark, site, redact);
  const others = by.slice(1).map((general) => oneLine(titles.get(general) ?? general, redact));
  const also = others.length === 0 ? '' : ` · also ${others.join(', ')}`;
  const mark = isOfChecks === true ? '' : ` <!-- remark=${id}${isGrave ? ' blocking' : ''} -->`;
  // The details are on the line.
  const detail = posted === 'on its line' || detailChars === 0 ? '' : remark.detail;
  const isBlock = hasCodeBlock(detail) && detail.length <= detailChars;
  const said = detail === '' || isBlock ? '' : `: ${shortened(oneLine(detail, redact), detailChars)}`;
  const below = isBlock ? `\n${indented(detail, redact)}` : '';
  return `- **${severity}** ${oneLine(title, redact)}${said}${place}${also}${mark}${below}`;
}

function placeOf({ path, line, head, isInChange, isOfChecks }: RemarkAtForge, site: string, redact: Redact): string {
  if (path === undefined || isOfChecks === true) return '';
  if (line === undefined || !isInChange) return ` (${code(line === undefined ? path : `${path}:${line}`, redact)})`;
  // A parenthesis would end the link's address.
  const file = encodeURI(path).replaceAll(/[?#()]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  const page = `${site}/blob/${head}/${file}#L${line}`;
  return ` ([${code(`${path}:${line}`, redact)}](${redact(page)}))`;
}

/** Writes a remark for its line. */
export function lineText(
  { severity, title, detail, by, isByRules }: RemarkAtForge,
  { titles, redact }: Pick<SummaryFacts, 'titles' | 'redact'>,
) {
  const who = by.map((general) => oneLine(titles.get(general) ?? general, redact)).join(', ');
  return `**${oneLine(title, redact)}**\n\n${plain(detail, redact)}\n\n<sub>${severity} · ${who}${isByRules ? BY_RULES : ''}</sub>`;
}

/** Writes the text of a review, beside its remarks on lines. */
export function reviewText({ lines, grave }: Pick<Plan, 'lines' | 'grave'>, redact: Redact): string {
  const others = grave.map(({ severity, title }) => `- **${severity}** ${oneLine(title, redact)}`);
  return joined([lines.length === 0 ? '' : `${count(lines.length, 'remark')} on lines.`, others.join('\n')]);
}

function count(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? '' : 's'}`;
}
