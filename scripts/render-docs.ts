// Renders the pages in docs/ that are tables from the source.
import type { ErrorEntry } from '../protocols/errors/entry.ts';
import type { MetricEntry } from '../roles/ports/metrics.ts';
import type { LimitTopic } from './limits/limit.ts';

export function renderErrors(errors: Readonly<Record<string, ErrorEntry>>): string {
  const entries = Object.entries(errors).sort(([a], [b]) => (a < b ? -1 : 1));
  const rows = entries.map(
    ([code, { http, retryable, text, fix }]) =>
      `| <a id="${code}"></a>\`${code}\` | ${http} | ${retryable ? 'yes' : 'no'} | ${cell(text)} | ${cell(fix)} |`,
  );
  return `# Errors

Every error has a code for programs, a message for people and a fix. Over HTTP it is a problem document (RFC 9457) with \`code\`, \`fix\`
and \`retryable\` beside the standard fields; the command line prints the message and the fix. Words in braces are placeholders.
\`scripts/generate-errors.ts\` writes this page from \`protocols/errors.ts\`.

| code | HTTP | retryable | message | fix |
|---|---|---|---|---|
${rows.join('\n')}
`;
}

export function renderMetrics(metrics: Readonly<Record<string, MetricEntry>>): string {
  const rows = Object.entries(metrics).map(
    ([name, { kind, help, labels }]) =>
      `| \`${name}\` | ${kind} | ${labels.map((label) => `\`${label}\``).join(', ')} | ${cell(help)} |`,
  );
  return `# Metrics

\`GET /metrics\` on every role's port serves these as OpenMetrics text and requires the bearer token. Names end in their unit, times are
seconds, and label values come from closed sets. A node reports only the gauges that it can read. \`scripts/generate-metrics.ts\` writes this
page from \`roles/ports/metrics.ts\`.

| name | type | labels | meaning |
|---|---|---|---|
${rows.join('\n')}
`;
}

export function renderLimits(topics: readonly LimitTopic[]): string {
  const sections = topics.map(({ title, limits }) => {
    const rows = limits.map((limit) => `| ${limit.map((text) => text.replaceAll('|', '\\|')).join(' | ')} |`);
    return `## ${title}\n\n| what | limit | when it is exceeded |\n|---|---|---|\n${rows.join('\n')}\n`;
  });
  return `# Limits

These limits are fixed. Those that you can change are in the [configuration](configuration.md).
\`scripts/generate-limits.ts\` writes this page from the constants that the code enforces.

${sections.join('\n')}`;
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('<', '&lt;');
}
