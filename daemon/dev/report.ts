import { join } from 'node:path';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { formatFindings } from './findings.ts';
import type { DevMesh } from './mesh.ts';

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
export function renderReport(report: DevReport, sample: ExplainView | undefined, command: string): string {
  const rows: [string, string][] = [
    ['dashboard', report.dashboard.link],
    ['webhooks', `${report.aggregator.url}/webhook/github`],
    ['stats', `${report.aggregator.url}/stats`],
    ['orchestrator', `${report.orchestrator.url}/status`],
    ...report.generals.map(({ name, url }): [string, string] => [name, `${url}/process`]),
    ['secret', join(report.dir, 'webhook-secret')],
    ['token', join(report.dir, 'token')],
    ['data, logs', report.dir],
  ];
  const width = Math.max(...rows.map(([label]) => label.length));
  const lines = rows.map(([label, value]) => `  ${label.padEnd(width)}  ${value}`);
  return [
    `\n${Object.keys(report.pids).length} nodes are up.`,
    ...lines,
    '',
    ...formatSample(sample, command),
    '',
  ].join('\n');
}

function formatSample(sample: ExplainView | undefined, command: string): string[] {
  if (sample === undefined) return [`Try: ${command} status`, 'Press Ctrl-C to stop.'];
  const done = sample.tasks.filter(({ state }) => state === 'done').length;
  return [
    `A sample pull request was sent to ${sample.tasks.length} generals; ${done} have answered.`,
    ...formatFindings(sample),
    `Try: ${command} explain ${sample.eventId}`,
    'Press Ctrl-C to stop.',
  ];
}
