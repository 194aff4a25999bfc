import { SEVERITIES } from '../../protocols/event-words.ts';
import type { Answer, Finding } from '../../protocols/result.ts';
import { cutMarkdown, wholeCharacters } from '../text/markdown/cut-text.ts';

/** Limits of an answer, in items and UTF-16 code units. */
const MAX = {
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

/** Details are cut to this length before a finding is left out. */
const SHORT_DETAIL_CHARS = 500;

/** Longer data is left out, because it cannot be cut. */
const MAX_DATA_BYTES = 32 * 1024;

/** Half of a record, so that the rest of the result fits too. */
const MAX_BYTES = 128 * 1024;

/**
 * Cuts an answer until it fits a `done` record. The least severe findings lose their details first and are left out
 * first; `omitted` counts those. The others keep their order.
 */
export function fitAnswer(answer: Answer): Answer {
  const rest = withoutFindings(answer);
  const total = answer.findings.length + (answer.omitted ?? 0);
  const findings = fitFindings(answer.findings, MAX_BYTES - bytesOf({ ...rest, omitted: total }));
  return { ...rest, findings, ...(findings.length < total && { omitted: total - findings.length }) };
}

/** Leaves at least half of the room to findings. */
function withoutFindings({ summary, recommendations, confidence, data, settled, labels }: Answer): Answer {
  for (let divisor = 1; ; divisor *= 2) {
    const rest: Answer = {
      summary: cutMarkdown(summary, Math.ceil(MAX.summary / divisor)),
      findings: [],
      recommendations: recommendations
        .slice(0, MAX.recommendations)
        .map((text) => cutMarkdown(text, Math.ceil(MAX.line / divisor))),
      confidence,
      ...(data !== undefined && bytesOf(data) <= MAX_DATA_BYTES && { data }),
      ...(settled && { settled: settled.slice(0, MAX.settled).map((id) => id.slice(0, MAX.id)) }),
      ...(labels && { labels: labels.slice(0, MAX.labels).map((text) => clipped(text, MAX.label)) }),
    };
    if (bytesOf(rest) <= MAX_BYTES / 2) return rest;
  }
}

function fitFindings(findings: readonly Finding[], maxBytes: number): Finding[] {
  const ranked = findings
    .map((finding, index) => ({ finding, index }))
    .sort((a, b) => SEVERITIES.indexOf(b.finding.severity) - SEVERITIES.indexOf(a.finding.severity))
    .slice(0, MAX.findings);
  const kept: { index: number; short: Finding; long: Finding }[] = [];
  let left = maxBytes;
  for (const { finding, index } of ranked) {
    const short = cut(finding, SHORT_DETAIL_CHARS);
    const bytes = bytesOf(short) + ','.length;
    if (bytes > left) break;
    left -= bytes;
    kept.push({ index, short, long: cut(finding, MAX.detail) });
  }
  return kept
    .map(({ index, short, long }) => {
      const more = bytesOf(long) - bytesOf(short);
      if (more > left) return { index, finding: short };
      left -= more;
      return { index, finding: long };
    })
    .sort((a, b) => a.index - b.index)
    .map(({ finding }) => finding);
}

function cut({ severity, title, detail, where, line }: Finding, detailChars: number): Finding {
  return {
    severity,
    title: cutMarkdown(title, MAX.line),
    detail: cutMarkdown(detail, detailChars),
    ...(where !== undefined && { where: clipped(where, MAX.line) }),
    ...(line !== undefined && { line }),
  };
}

function clipped(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${wholeCharacters(text, maxChars)}…`;
}

function bytesOf(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}
