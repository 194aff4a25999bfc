import { join } from 'node:path';
import { plural } from '#lib/plural.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import { loadSampleFiles } from '../../adapters/forges/sample/sample-change.ts';
import { formatFindings } from './findings.ts';
import type { DevMesh } from './mesh.ts';

/** Without it, a command prefers the node that is configured in its directory or environment. */
export const TO_DEMO = '--node orchestrator';

/** Printed by `--json` on one line when the mesh is ready, for scripts. */
export interface DevReport {
  readonly ready: true;
  readonly dir: string;
  /** Bearer token for all routes that change something. */
  readonly token: string;
  readonly aggregator: { readonly url: string; readonly secret: string };
  readonly orchestrator: { readonly url: string };
  /** `link` is a single-use sign-in link. */
  readonly dashboard: { readonly url: string; readonly link: string };
  readonly generals: readonly { readonly name: string; readonly url: string }[];
  readonly sockets: Readonly<Record<string, string>>;
  readonly pids: Readonly<Record<string, number>>;
  readonly sampleEventId?: string;
}

export async function buildDevReport(mesh: DevMesh, dir: string, sampleEventId?: string): Promise<DevReport> {
  const nodesWithRole = (role: string) => mesh.nodes.filter((node) => node.role === role);
  const url = (role: string) => mesh.url(nodesWithRole(role)[0]?.name ?? role);
  return {
    ready: true,
    dir,
    token: mesh.token,
    aggregator: { url: url('aggregator'), secret: mesh.secret },
    orchestrator: { url: url('orchestrator') },
    dashboard: await getDashboardLinks(mesh),
    generals: nodesWithRole('general').map(({ name }) => ({ name, url: mesh.url(name) })),
    sockets: mesh.sockets,
    pids: mesh.pids,
    sampleEventId,
  };
}

async function getDashboardLinks(mesh: DevMesh): Promise<DevReport['dashboard']> {
  const { name = '', dashboardPort } = mesh.nodes.find(({ role }) => role === 'orchestrator') ?? {};
  const { url: link } = await mesh.client(name).signInLink();
  return { url: `http://127.0.0.1:${dashboardPort}`, link };
}

/** Renders the human-readable report. @param command how to invoke the CLI from here */
export async function renderReport(
  report: DevReport,
  { pull, alert }: { readonly pull?: ExplainView; readonly alert?: ExplainView },
  command: string,
): Promise<string> {
  const incident: [string, string][] =
    alert === undefined
      ? []
      : [['incident', `${report.dashboard.url}/ui/results/${encodeURIComponent(alert.subject)}`]];
  const rows: [string, string][] = [
    ['dashboard', report.dashboard.link],
    ...incident,
    ['webhooks', `${report.aggregator.url}/webhook/github`],
    ['stats', `${report.aggregator.url}/stats`],
    ['orchestrator', `${report.orchestrator.url}/status`],
    ...report.generals.map(({ name, url }): [string, string] => [name, `${url}/process`]),
    ['secret', join(report.dir, 'webhook-secret')],
    ['token', join(report.dir, 'token')],
    ['data, logs', report.dir],
  ];
  const width = Math.max(...rows.map(([label]) => label.length));
  return [
    `\n${Object.keys(report.pids).length} nodes are up. This is a demo: it requires no account, and writes to no repository.`,
    ...(pull === undefined ? [] : await formatSample(pull, command)),
    ...(alert === undefined ? [] : formatAlert(alert)),
    '',
    'Open the dashboard first, because its link signs you in:',
    ...rows.map(([label, value]) => `  ${label.padEnd(width)}  ${value}`),
    '',
    'Try these in a second terminal, to see the nodes, the routes, and tasks that survive a killed node:',
    `  ${command} peers ${TO_DEMO}`,
    `  ${command} routes ${TO_DEMO}`,
    `  ${command} dev crash`,
    'Press Ctrl-C to stop.',
    '',
  ].join('\n');
}

async function formatSample(sample: ExplainView, command: string): Promise<string[]> {
  const generals = new Set(sample.tasks.map(({ general }) => general));
  const done = sample.tasks.filter(({ state }) => state === 'done').length;
  return [
    '',
    `A sample pull request was sent to ${plural(generals.size, 'general')}, as ${plural(sample.tasks.length, 'task')}; ${done} are done.`,
    ...formatFindings(sample, await loadSampleFiles()),
    `Details: ${command} explain ${joinShellWords([sample.subject])} ${TO_DEMO}`,
  ];
}

function formatAlert({ tasks }: ExplainView): string[] {
  const [lead] = tasks.flatMap(({ result }) => result?.answer.findings ?? []);
  const lines = lead ? [lead.title, ...lead.detail.split('\n')] : ['The investigation has no result yet.'];
  return [
    '',
    'A sample alert was investigated in a sample cluster, without a model:',
    ...lines.map((line) => `  ${line}`),
  ];
}
