import { truncateWithCount } from '#lib/truncate.ts';
import { parseDiffLines, splitHunks } from '#roles/text/diff/lines.ts';
import { cleanJson, cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { type Redact, redactTexts } from '#roles/text/secrets/redact.ts';
import { fenceUntrusted } from '../../context/prompts/fence.ts';
import type { Remark } from '../remarks/remarks.ts';
import { locateCitedCode, MAX_FINDING_CHARS } from './cited-code.ts';
import { type Search, selectSearches } from './searches.ts';
import { type EvidenceSource, findChange, type LinesAtCommit, readShownLines, toVersionKey } from './source.ts';
import { type Support, selectSupport } from './supporting-code.ts';

export interface EvidenceInput {
  readonly findings: readonly Remark[];
  readonly earlier: readonly Remark[];
  /** The result of `rankSupport`, which may cover more findings. */
  readonly support: readonly Support[];
  /** Likewise of `rankSearches`. */
  readonly searches: readonly Search[];
}

/**
 * Tried in this order until the prompt fits: the lines above and below each finding, the characters of other code that
 * its reviewer read, and those of searches for its names.
 */
export const EVIDENCE_SIZES = [
  { contextLines: 30, supportChars: 9_000, searchChars: 6_000 },
  { contextLines: 15, supportChars: 4_000, searchChars: 3_000 },
  { contextLines: 8, supportChars: 0, searchChars: 1_000 },
] as const;
export const MAX_CITATIONS = 20;
/** Minified code has lines of any length. */
const MAX_LINE_CHARS = 400;
const MAX_DETAIL_CHARS = { finding: MAX_FINDING_CHARS, earlier: 300 } as const;

/** The code at a suggested test does not show whether the test is missing. */
export function isJudgedByCode({ isWish, fix }: Remark): boolean {
  return !isWish || fix !== undefined;
}

/**
 * Returns the findings with their code, the code that they cite, the lines with their names, and other code that their
 * reviewers read, masked and fenced. No finding may be about an excluded file.
 */
export async function formatEvidence(
  { findings, earlier, support, searches }: EvidenceInput,
  { contextLines, supportChars, searchChars }: (typeof EVIDENCE_SIZES)[number],
  source: EvidenceSource,
): Promise<string> {
  const fenceJson = (label: string, list: readonly (object | string)[]) =>
    fenceUntrusted(label, JSON.stringify(redactTexts(cleanJson(list).value, source.redact), null, 1));
  const judged = findings.filter(isJudgedByCode);
  const cited = await locateCitedCode(judged, source);
  const isForJudged = ({ remark }: Search | Support) => judged.some(({ id }) => id === remark);
  const searched = selectSearches(searches.filter(isForJudged), searchChars);
  const summaries = searched.map(({ summary }) => summary);
  const places = [
    ...judged.flatMap((each) => locateRemark(each, contextLines, source)),
    ...cited.slice(0, MAX_CITATIONS),
    ...searched.flatMap((each) => each.places),
  ];
  const supporting = selectSupport(support.filter(isForJudged), places, supportChars);
  const code: string[] = [];
  for (const inFile of Map.groupBy([...places, ...supporting], toVersionKey).values()) {
    code.push(await formatFile(inFile, source));
  }
  const describeEarlier = (remark: Remark) => describeRemark(remark, MAX_DETAIL_CHARS.earlier, source.redact);
  const describeFinding = (remark: Remark) => ({
    ...describeRemark(remark, MAX_DETAIL_CHARS.finding, source.redact),
    ...remark.fix,
  });
  return [
    fenceJson('FINDINGS', findings.map(describeFinding)),
    ...(earlier.length === 0 ? [] : [fenceJson('EARLIER', earlier.map(describeEarlier))]),
    ...(searched.length === 0 ? [] : [fenceJson('SEARCHES', summaries)]),
    'In CODE, + marks an added line, - a removed one, and three dots omitted lines.',
    fenceUntrusted('CODE', code.join('\n\n')),
  ].join('\n\n');
}

function describeRemark({ id, isWish, severity, title, detail, path, line }: Remark, maxChars: number, redact: Redact) {
  return {
    id,
    kind: isWish ? 'test' : 'defect',
    severity,
    title,
    detail: truncateWithCount(redact(detail), maxChars),
    path,
    line,
  };
}

/** A model may give any path as a finding's location, so only changed files are read. */
function locateRemark(
  { path, head, line, fix }: Remark,
  contextLines: number,
  { files }: EvidenceSource,
): LinesAtCommit[] {
  const file = files.find((each) => each.path === path);
  if (file === undefined) return [];
  const at = line ?? parseDiffLines(file.patch ?? '').find((row) => row.line !== undefined)?.line ?? 1;
  return [{ path: file.path, head, from: at - contextLines, to: (fix?.endLine ?? at) + contextLines }];
}

/** @param places in one version of one file */
async function formatFile(places: readonly LinesAtCommit[], source: EvidenceSource): Promise<string> {
  const [{ path, head, isBase } = { path: '', head: '', isBase: undefined }] = places;
  const clean = (text: string) => source.redact(cleanPlain(text).value);
  const file = isBase ? undefined : findChange({ path, head }, source);
  const lines = await readShownLines({ path, head, isBase }, source);
  const rows = markChanges(lines, clean(file?.patch ?? ''));
  const shown = Array.from(rows, (each, at) =>
    places.some(({ from, to }) => at >= from && at <= to) ? each : undefined,
  );
  return `=== ${clean(path)} ${isBase ? 'before the change' : `at ${head.slice(0, 7)}`}\n${joinShown(shown.flat())}`;
}

/** Returns by line number each line and the removed lines after it. Without `lines`, only those of the patch. */
function markChanges(lines: readonly string[], patch: string): (string[] | undefined)[] {
  const rows: (string[] | undefined)[] = [[], ...lines.map((text, i) => [`${i + 1}\t ${text}`])];
  for (const hunk of splitHunks(patch).map(parseDiffLines)) {
    let at = (hunk.find(({ line }) => line !== undefined)?.line ?? 1) - 1;
    for (const { text, line } of hunk) {
      at = line ?? at;
      if (line !== undefined) rows[at] = [`${at}\t${text.charAt(0)}${lines[at - 1] ?? text.slice(1)}`];
      else if (text.startsWith('-')) {
        rows[at] ??= [];
        rows[at]?.push(`\t${text}`);
      }
    }
  }
  return rows;
}

function joinShown(rows: readonly (string | undefined)[]): string {
  return rows
    .flatMap((row, i) =>
      row !== undefined ? [truncateWithCount(row.trimEnd(), MAX_LINE_CHARS)] : i === 0 || rows[i - 1] ? ['...'] : [],
    )
    .join('\n');
}
