import type { ALERTS } from '../../scripts/generate/grafana/alerts.ts';
import { type Series, seriesOf } from './promtool.ts';

interface AlertCase {
  /** Two hours in which the alert begins to fire, and two in which it does not. */
  readonly fires: readonly Series[];
  readonly isQuiet: readonly Series[];
  /** Labels of the firing alert besides its severity. */
  readonly labels?: Readonly<Record<string, string>>;
}

const NODE = { instance: 'node-1' };
const WEBHOOK = { method: 'POST', endpoint: '/webhook/github' };
const ALWAYS = '+0x120';
const EXPIRY = 'mindmesh_key_expiry_timestamp_seconds';
const DAY = 86_400;
const GROWS = '0+1x120';

/** What each alert fires for, and what looks like it but needs nobody. */
export const ALERT_CASES: Readonly<Record<keyof typeof ALERTS, AlertCase>> = {
  MindmeshNodeDown: {
    fires: [{ series: 'up{instance="node-1",job="mindmesh"}', values: `0${ALWAYS}` }],
    isQuiet: [{ series: 'up{instance="node-1",job="mindmesh"}', values: '1+0x116 0 0 0 0' }],
    labels: { ...NODE, job: 'mindmesh' },
  },
  MindmeshWebhooksRefused: {
    fires: [seriesOf('http_requests_total', { ...WEBHOOK, status: '503' }, GROWS)],
    isQuiet: [
      seriesOf('http_requests_total', { ...WEBHOOK, status: '202' }, GROWS),
      seriesOf('http_requests_total', { ...WEBHOOK, status: '503' }, `7${ALWAYS}`),
    ],
    labels: { status: '503' },
  },
  MindmeshWebhookSecretWrong: {
    fires: [seriesOf('mindmesh_ingest_refused_total', { code: 'signature-wrong' }, GROWS)],
    isQuiet: [seriesOf('mindmesh_ingest_refused_total', { code: 'signature-missing' }, GROWS)],
  },
  MindmeshEventsMissing: {
    fires: [seriesOf('mindmesh_sweep_missing_events', {}, `2${ALWAYS}`)],
    // They arrived after they were requested again.
    isQuiet: [seriesOf('mindmesh_sweep_missing_events', {}, '2+0x30 0+0x90')],
  },
  MindmeshDiskFull: {
    fires: [seriesOf('mindmesh_overload_stages', { stage: 'closed' }, `1${ALWAYS}`)],
    isQuiet: [seriesOf('mindmesh_overload_stages', { stage: 'busy' }, `1${ALWAYS}`)],
    labels: { ...NODE, stage: 'closed' },
  },
  MindmeshDiskNearlyFull: {
    fires: [seriesOf('mindmesh_overload_stages', { stage: 'busy' }, `1${ALWAYS}`)],
    isQuiet: [seriesOf('mindmesh_overload_stages', { stage: 'calm' }, `1${ALWAYS}`)],
    labels: { ...NODE, stage: 'busy' },
  },
  MindmeshNodeAlone: {
    fires: [
      seriesOf('mindmesh_mesh_peers', { state: 'live' }, `0${ALWAYS}`),
      seriesOf('mindmesh_mesh_peers', { state: 'known' }, `2${ALWAYS}`),
    ],
    // A mesh of one node.
    isQuiet: [
      seriesOf('mindmesh_mesh_peers', { state: 'live' }, `0${ALWAYS}`),
      seriesOf('mindmesh_mesh_peers', { state: 'known' }, `0${ALWAYS}`),
    ],
    labels: { ...NODE, state: 'live' },
  },
  MindmeshLogQuarantined: {
    fires: [seriesOf('mindmesh_log_forks_total', {}, '0+0x100 1+0x20')],
    isQuiet: [seriesOf('mindmesh_log_forks_total', {}, `1${ALWAYS}`)],
  },
  // The clock of these tests begins at 0.
  MindmeshKeyExpires: {
    fires: [seriesOf(EXPIRY, { kind: 'github', key: 'the GitHub token' }, `${13 * DAY}${ALWAYS}`)],
    isQuiet: [
      seriesOf(EXPIRY, { kind: 'github', key: 'the GitHub token' }, `${15 * DAY}${ALWAYS}`),
      seriesOf(EXPIRY, { kind: 'credential', key: 'the credential' }, `${DAY}${ALWAYS}`),
    ],
    labels: { ...NODE, kind: 'github', key: 'the GitHub token' },
  },
  MindmeshCredentialNotRenewed: {
    fires: [seriesOf(EXPIRY, { kind: 'credential', key: 'the credential' }, `${DAY / 2}${ALWAYS}`)],
    isQuiet: [seriesOf(EXPIRY, { kind: 'credential', key: 'the credential' }, `${DAY}${ALWAYS}`)],
    labels: { ...NODE, kind: 'credential', key: 'the credential' },
  },
  MindmeshNodeUnhealthy: {
    fires: [seriesOf('mindmesh_concerns', { level: 'error' }, `1${ALWAYS}`)],
    isQuiet: [seriesOf('mindmesh_concerns', { level: 'warning' }, `1${ALWAYS}`)],
    labels: { ...NODE, level: 'error' },
  },
  MindmeshTasksGivenUp: {
    fires: [seriesOf('mindmesh_dead_tasks', {}, `1${ALWAYS}`)],
    isQuiet: [seriesOf('mindmesh_dead_tasks', {}, '1+0x60 0+0x60')],
  },
  MindmeshTasksWaiting: {
    fires: [seriesOf('mindmesh_tasks', { state: 'waiting' }, `3${ALWAYS}`)],
    // All were taken in between.
    isQuiet: [seriesOf('mindmesh_tasks', { state: 'waiting' }, '3+0x100 0 3+0x20')],
  },
  MindmeshModelFails: {
    fires: [
      seriesOf('mindmesh_model_calls_total', { provider: 'openai', outcome: 'unavailable' }, '0+9x120'),
      seriesOf('mindmesh_model_calls_total', { provider: 'openai', outcome: 'answered' }, GROWS),
    ],
    isQuiet: [
      seriesOf('mindmesh_model_calls_total', { provider: 'openai', outcome: 'unavailable' }, GROWS),
      seriesOf('mindmesh_model_calls_total', { provider: 'openai', outcome: 'answered' }, '0+9x120'),
    ],
    labels: { provider: 'openai' },
  },
};
