import { truncateWithCount } from '../../../../lib/truncate.ts';
import type { ChangedFile } from '../../../ports/forge/forge.ts';
import { cleanJson, cleanPlain } from '../../../text/markdown/untrusted.ts';
import { type Redact, redactTexts } from '../../../text/secrets/redact.ts';
import { parseDiffLines } from '../../diff/lines.ts';
import { fenceUntrusted } from '../../prompts/fence.ts';
import type { Remark } from '../remarks.ts';
import type { ReadFile } from '../repeats.ts';

export interface EvidenceSource {
  /** The commit that `files` lead to. */
  readonly head: string;
  readonly files: readonly ChangedFile[];
  readonly read: ReadFile;
  readonly redact: Redact;
}

/** Lines above and below a finding that are shown, of the file and of its diff. */
export const CONTEXT_LINES = [80, 25, 8] as const;
/** Minified code has lines of any length. */
const MAX_LINE_CHARS = 400;
const MAX_DETAIL_CHARS = { finding: 1_500, earlier: 300 } as const;

/** Returns the findings with their code and diff, masked and fenced. Excluded files must not be among them. */
export async function formatEvidence(
  { findings, earlier }: { readonly findings: readonly Remark[]; readonly earlier: readonly Remark[] },
  contextLines: number,
  source: EvidenceSource,
): Promise<string> {
  const fenceJson = (label: string, list: readonly object[]) =>
    fenceUntrusted(label, JSON.stringify(redactTexts(cleanJson(list).value, source.redact), null, 1));
  const code: string[] = [];
  for (const remarks of Map.groupBy(findings, ({ head, path }) => `${head} ${path}`).values()) {
    code.push(...(await formatFile(remarks, contextLines, source)));
  }
  const describeEarlier = (remark: Remark) => describeRemark(remark, MAX_DETAIL_CHARS.earlier, source.redact);
  const describeFinding = (remark: Remark) => ({
    ...describeRemark(remark, MAX_DETAIL_CHARS.finding, source.redact),
    ...remark.fix,
  });
  return [
    fenceJson('FINDINGS', findings.map(describeFinding)),
    ...(earlier.length === 0 ? [] : [fenceJson('EARLIER', earlier.map(describeEarlier))]),
    'A line of three dots marks omitted lines.',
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

/** @param remarks about one file at one commit */
async function formatFile(remarks: readonly Remark[], contextLines: number, source: EvidenceSource) {
  const [{ path, head } = { head: '' }] = remarks;
  // A model may give any path as a finding's location, so only changed files are read.
  const file = source.files.find((each) => each.path === path);
  if (file === undefined) return [];
  const clean = (text: string) => source.redact(cleanPlain(text).value);
  const rows = parseDiffLines(clean(file.patch ?? ''));
  const firstLine = rows.find(({ line }) => line !== undefined)?.line ?? 1;
  const isNear = (at: number) =>
    remarks.some(
      ({ line = firstLine, fix }) => at >= line - contextLines && at <= (fix?.endLine ?? line) + contextLines,
    );
  // Every line of a new file is in its diff.
  const isInDiff = head === source.head && file.status === 'added' && file.patch !== undefined;
  const text = isInDiff ? undefined : await source.read({ path: file.path, ref: head });
  const lines = text === undefined ? [] : clean(text).split('\n');
  let at = firstLine;
  const diff = rows.map(({ text: row, line }) => {
    at = line ?? at;
    return isNear(at) ? `${line ?? ''}\t${row}` : undefined;
  });
  const code = lines.map((row, i) => (isNear(i + 1) ? `${i + 1}\t${row}` : undefined));
  return [
    ...(code.length === 0 ? [] : [`=== file ${clean(file.path)} at ${head.slice(0, 7)}\n${joinShown(code)}`]),
    // The lines of a finding about an earlier commit are not those of this diff.
    ...(head === source.head ? [`=== diff of ${clean(file.path)}\n${joinShown(diff)}`] : []),
  ];
}

function joinShown(rows: readonly (string | undefined)[]): string {
  return rows
    .flatMap((row, i) =>
      row !== undefined ? [truncateWithCount(row.trimEnd(), MAX_LINE_CHARS)] : i === 0 || rows[i - 1] ? ['...'] : [],
    )
    .join('\n');
}
