// Renders the pages in docs/ that are tables from the source.
import { inlineCode, renderTable, toMarkdown } from '../../../daemon/node/config/markdown.ts';
import { CONFIGURATION_ERRORS } from '../../../protocols/errors/configuration.ts';
import { CREDENTIAL_ERRORS } from '../../../protocols/errors/credentials.ts';
import { DISCORD_ERRORS } from '../../../protocols/errors/discord.ts';
import { ENDPOINT_ERRORS } from '../../../protocols/errors/endpoint.ts';
import type { ErrorEntry } from '../../../protocols/errors/entry.ts';
import { GITEA_ERRORS } from '../../../protocols/errors/gitea.ts';
import { GITHUB_ERRORS } from '../../../protocols/errors/github.ts';
import { INGEST_ERRORS } from '../../../protocols/errors/ingest.ts';
import { KUBERNETES_ERRORS } from '../../../protocols/errors/kubernetes.ts';
import { MODEL_ERRORS } from '../../../protocols/errors/model.ts';
import { ORG_ERRORS } from '../../../protocols/errors/orgs.ts';
import { REPOSITORY_ERRORS } from '../../../protocols/errors/repositories.ts';
import { REQUEST_ERRORS } from '../../../protocols/errors/requests.ts';
import { SLACK_ERRORS } from '../../../protocols/errors/slack.ts';
import { STORE_ERRORS } from '../../../protocols/errors/store.ts';
import { WIRE_ERRORS } from '../../../protocols/errors/wire.ts';
import { WORK_ERRORS } from '../../../protocols/errors/work.ts';
import { METRICS } from '../../../roles/ports/metrics.ts';
import type { Limits } from '../limits/limit.ts';

const ERROR_TOPICS: Readonly<Record<string, Readonly<Record<string, ErrorEntry>>>> = {
  'Configuration and setup': CONFIGURATION_ERRORS,
  'Commands and HTTP requests': REQUEST_ERRORS,
  Webhooks: INGEST_ERRORS,
  'Tasks and generals': WORK_ERRORS,
  Models: MODEL_ERRORS,
  Services: ENDPOINT_ERRORS,
  'Repositories and external writes': REPOSITORY_ERRORS,
  GitHub: GITHUB_ERRORS,
  Gitea: GITEA_ERRORS,
  Kubernetes: KUBERNETES_ERRORS,
  Slack: SLACK_ERRORS,
  Discord: DISCORD_ERRORS,
  'Storage and backups': STORE_ERRORS,
  'Peers and replication': WIRE_ERRORS,
  Credentials: CREDENTIAL_ERRORS,
  'Other organisations': ORG_ERRORS,
};

/** The first metric of each section, in the order of `METRICS`. */
const METRIC_HEADINGS: Readonly<Record<string, string>> = {
  http_requests_total: 'HTTP',
  mindos_llm_generals_total: 'Generals and routing',
  mindmesh_ingest_deliveries_total: 'Webhooks and polling',
  mindmesh_disk_free_bytes: 'Disk space and overload',
  mindmesh_log_commits_total: 'Event log',
  mindmesh_concerns: 'Health',
  mindmesh_mesh_peers: 'Peers and replication',
  mindmesh_border_connections: 'Other organisations',
  mindmesh_dispatch_answers_total: 'Tasks and external writes',
  mindmesh_endpoint_outage_seconds: 'Services',
  mindmesh_model_calls_total: 'Models',
  process_resident_memory_bytes: 'Process',
} satisfies Partial<Record<keyof typeof METRICS, string>>;

export function renderErrors(): string {
  const sections = Object.entries(ERROR_TOPICS).flatMap(([title, errors]) => [
    `## ${title}`,
    ...Object.entries(errors)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([code, entry]) => renderError(code, entry)),
  ]);
  return `# Errors

This page lists every error by its code. Search it for the code or for a few words of the message. If you have a symptom
but no message, start at [Troubleshooting](troubleshooting.md).

Words in braces, such as \`{file}\`, are placeholders. A *retryable* error can pass without any action on your part.
The command line prints the message and the fix, and sets an [exit code](commands.md#exit-codes). The HTTP API returns a
problem document (RFC 9457) with the additional fields \`code\`, \`fix\` and \`retryable\`.

${sections.join('\n\n')}

<!-- Generated from protocols/errors by scripts/generate/errors.ts: change the tables there. -->
`;
}

function renderError(code: string, { text, fix, http, retryable }: ErrorEntry): string {
  return [
    `### ${inlineCode(code)}`,
    `> ${toMarkdown(text)}`,
    fix === '{fix}' ? 'The fix depends on the cause, and is printed with the message.' : toMarkdown(fix),
    `HTTP status ${http}, ${retryable ? 'retryable' : 'not retryable'}.`,
  ].join('\n\n');
}

export function renderMetrics(): string {
  const rows = Object.entries(METRICS).map(([name, { kind, help, labels }]) => ({
    heading: METRIC_HEADINGS[name],
    cells: [inlineCode(name), kind, labels.map(inlineCode).join(', '), toMarkdown(help)],
  }));
  const starts = rows.flatMap(({ heading }, index) => (heading === undefined ? [] : index));
  const sections = starts.map((start, index) => {
    const cells = rows.slice(start, starts[index + 1]).map((row) => row.cells);
    return `## ${rows[start]?.heading}\n\n${renderTable(['Name', 'Type', 'Labels', 'Meaning'], cells)}`;
  });
  return `# Metrics

Every node serves these metrics for Prometheus at \`GET /metrics\`, in the OpenMetrics format, on the port of each of its
roles. The request requires a [token](people.md#access):

\`\`\`sh
curl -H "Authorization: Bearer $TOKEN" http://127.0.0.1:8090/metrics
\`\`\`

Names end in their unit, and times are in seconds. Each label has a bounded set of values. A node omits the gauges that it
cannot measure. [Operations](operations.md) explains how to set up monitoring.

${sections.join('\n\n')}

<!-- Generated from roles/ports/metrics.ts by scripts/generate/metrics.ts: change the table there. -->
`;
}

export function renderLimits(topics: Limits): string {
  const head = ['What', 'Limit', 'When it is exceeded'];
  const sections = Object.entries(topics).map(([title, limits]) => `## ${title}\n\n${renderTable(head, limits)}\n`);
  return `# Limits

This page lists the fixed limits that make work fail, wait or stay partial. For those that you can change, see
[Configuration](configuration.md).

${sections.join('\n')}
<!-- Generated from scripts/generate/limits by scripts/generate/limits.ts: change the tables there. -->
`;
}
