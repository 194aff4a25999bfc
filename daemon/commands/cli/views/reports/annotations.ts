import type { FindingProof, LocalReviewView, ReviewFinding } from '#protocols/api/review.ts';
import { labelProof } from '#protocols/display/proof-text.ts';
import type { Severity } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';

/** A finding as other tools need it: on a line of a changed file, with a rule and an identity. */
export interface Annotation {
  readonly finding: ReviewFinding;
  /** The first general that reported the finding. */
  readonly rule: string;
  /** `info` for a suggested test, which must not fail another tool's check. */
  readonly severity: Severity;
  readonly path: string;
  readonly line: number;
  readonly endLine: number;
  /** Includes the finding's own location, if that is not in the change, and the result of its proof. */
  readonly title: string;
  /** Markdown. */
  readonly detail: string;
  /** Unique within a review, and independent of line numbers and of a model's wording. */
  readonly fingerprint: string;
}

const FINGERPRINT_CHARS = 32;

/** Tools reject or hide a finding without a changed file, so it is put on the first line of the main one. */
export function toAnnotations({
  findings,
  change,
}: Pick<LocalReviewView, 'findings' | 'change'>): readonly Annotation[] {
  const located = findings.map((finding) => locate(finding, change.mainPath ?? '.'));
  const alike = Map.groupBy(located.toSorted(byKindAndLine), ({ fingerprint }) => fingerprint);
  return located.map((each) => {
    const occurrence = alike.get(each.fingerprint)?.indexOf(each) ?? 0;
    if (occurrence === 0) return each;
    return { ...each, fingerprint: computeDigest([each.fingerprint, String(occurrence)], FINGERPRINT_CHARS) };
  });
}

function locate(finding: ReviewFinding, mainPath: string): Annotation {
  const { kind, title, detail, generals, isInChange, line, endLine = line, code, replacement, proof } = finding;
  const rule = generals[0] ?? 'mindmesh';
  const path = (isInChange ? finding.path : undefined) ?? mainPath;
  const elsewhere = isInChange || finding.path === undefined ? '' : ` (${finding.path}${line ? `:${line}` : ''})`;
  // A model words a finding differently in each run, but the text of its line stays the same.
  const anchor = code?.lines[(line ?? 0) - code.firstLine]?.trim() ?? title;
  return {
    finding,
    rule,
    severity: kind === 'test' ? 'info' : finding.severity,
    path,
    line: (isInChange && line) || 1,
    endLine: (isInChange && endLine) || 1,
    title: `${title}${elsewhere}${proof ? ` (${labelProof(proof)})` : ''}`,
    detail: `${detail}\n\n${proof ? describeProof(proof, replacement !== undefined) : ''}`.trim(),
    fingerprint: computeDigest([rule, path, anchor], FINGERPRINT_CHARS),
  };
}

/** The test and its output are too long for these tools; `-o json` has them. */
function describeProof(proof: FindingProof, hasSuggestion: boolean): string {
  const { result, reason, passedWith } = proof;
  if (result !== 'reproduced') return `Proof: ${labelProof(proof)}. ${reason}`;
  const isTested = hasSuggestion && passedWith?.kind === 'suggestion';
  return `Proof: a new test fails on this code${isTested ? ', and passes with the suggestion' : ''}. ${reason}`;
}

/** Numbers the findings on identical lines. The review's own order, by severity, changes from run to run. */
function byKindAndLine(a: Annotation, b: Annotation): number {
  return Number(a.finding.kind === 'test') - Number(b.finding.kind === 'test') || a.line - b.line;
}
