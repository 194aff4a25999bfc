import { omitUndefined } from '#lib/omit-undefined.ts';
import { truncate } from '#lib/truncate.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { type Answer, type Finding, isTestSuggestion } from '#protocols/work/result.ts';
import { clipMarkdown } from '../text/markdown/clip-markdown.ts';

/** Limits of an answer, in items and UTF-16 code units. */
export const ANSWER_LIMITS = {
  findings: 100,
  recommendations: 20,
  summary: 8_000,
  detail: 4_000,
  line: 500,
  settled: 100,
  id: 20,
  labels: 20,
  label: 50,
} as const;

/** Details are truncated to this length before a finding is omitted. */
const SHORT_DETAIL_CHARS = 500;

/** Longer data is omitted, because it cannot be truncated. */
const MAX_DATA_BYTES = 32 * 1024;

/** Half of a record, so that the rest of the result fits too. */
export const MAX_ANSWER_BYTES = 128 * 1024;

/**
 * Truncates an answer until it fits a `done` record. Suggested tests and the least severe findings lose their details
 * first and are omitted first; `omitted` counts those. The others keep their order.
 */
export function fitAnswer(answer: Answer): Answer {
  const base = fitWithoutFindings(answer);
  const total = answer.findings.length + (answer.omitted ?? 0);
  const findings = fitFindings(answer.findings, MAX_ANSWER_BYTES - jsonByteLength({ ...base, omitted: total }));
  return { ...base, findings, ...(findings.length < total && { omitted: total - findings.length }) };
}

/** Leaves at least half of the space for findings. */
function fitWithoutFindings(answer: Answer): Answer {
  const { summary, recommendations, confidence, rollout, data, settled, labels } = answer;
  for (let divisor = 1; ; divisor *= 2) {
    const base: Answer = {
      summary: clipMarkdown(summary, Math.ceil(ANSWER_LIMITS.summary / divisor)),
      findings: [],
      recommendations: recommendations
        .slice(0, ANSWER_LIMITS.recommendations)
        .map((text) => clipMarkdown(text, Math.ceil(ANSWER_LIMITS.line / divisor))),
      confidence,
      ...omitUndefined({ rollout }),
      ...(data !== undefined && jsonByteLength(data) <= MAX_DATA_BYTES && { data }),
      ...(settled && { settled: settled.slice(0, ANSWER_LIMITS.settled).map((id) => id.slice(0, ANSWER_LIMITS.id)) }),
      ...(labels && {
        labels: labels.slice(0, ANSWER_LIMITS.labels).map((text) => truncate(text, ANSWER_LIMITS.label)),
      }),
    };
    if (jsonByteLength(base) <= MAX_ANSWER_BYTES / 2) return base;
  }
}

function fitFindings(findings: readonly Finding[], maxBytes: number): Finding[] {
  const ranked = findings
    .map((finding, index) => ({ finding, index }))
    .sort((a, b) => rankFinding(b.finding) - rankFinding(a.finding))
    .slice(0, ANSWER_LIMITS.findings);
  const kept: { index: number; short: Finding; long: Finding }[] = [];
  let remainingBytes = maxBytes;
  for (const { finding, index } of ranked) {
    const short = truncateFinding(finding, SHORT_DETAIL_CHARS);
    const bytes = jsonByteLength(short) + ','.length;
    if (bytes > remainingBytes) break;
    remainingBytes -= bytes;
    kept.push({ index, short, long: truncateFinding(finding, ANSWER_LIMITS.detail) });
  }
  return kept
    .map(({ index, short, long }) => {
      const extraBytes = jsonByteLength(long) - jsonByteLength(short);
      if (extraBytes > remainingBytes) return { index, finding: short };
      remainingBytes -= extraBytes;
      return { index, finding: long };
    })
    .sort((a, b) => a.index - b.index)
    .map(({ finding }) => finding);
}

/** Higher is more important: every defect ranks above every suggested test. */
export function rankFinding(finding: Pick<Finding, 'severity' | 'kind'>): number {
  return SEVERITIES.indexOf(finding.severity) - (isTestSuggestion(finding) ? SEVERITIES.length : 0);
}

/** A replacement is kept whole or not at all. */
function truncateFinding(finding: Finding, detailChars: number): Finding {
  const { severity, title, detail, where, line, endLine, replacement, kind, isByRules } = finding;
  return {
    severity,
    title: clipMarkdown(title, ANSWER_LIMITS.line),
    detail: clipMarkdown(detail, detailChars),
    ...(where !== undefined && { where: truncate(where, ANSWER_LIMITS.line) }),
    ...omitUndefined({ line, endLine }),
    ...(replacement !== undefined && replacement.length <= detailChars && { replacement }),
    ...omitUndefined({ kind, isByRules }),
  };
}

export function jsonByteLength(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}
