import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { POLICY_FILE_NAME, prepareTwoOrgs, type TwoOrgs } from '../../../daemon/commands/dev/two-orgs.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { configureNode } from '../../support/alerting/node-config.ts';
import type { GitHubLab } from '../../support/github-lab/lab.ts';
import type { SlackLab } from '../../support/slack-lab.ts';
import { FAR_CLUSTER } from './workloads.ts';

export const NEAR_CLUSTER = 'prod-us';

export interface IncidentMeshOptions {
  readonly dir: string;
  readonly lab: GitHubLab;
  readonly slack: SlackLab;
  readonly prometheusUrl: string;
  /** Base URLs of the models of the two clusters, and of the partner. */
  readonly models: { readonly near: string; readonly far: string; readonly partner: string };
  readonly kubeconfigs: { readonly near: string; readonly far: string };
}

const ROUTES = [
  { name: 'second-opinion', match: { kind: 'needs_attention' }, generals: ['security'], orgs: ['globex'] },
  {
    name: 'issue-sorted',
    match: { kind: 'issue_opened', trust: 'stranger' },
    generals: ['triage'],
    strategy: 'broadcast',
  },
  // Only the triage general is at work here.
  ...[
    'issue-opened',
    'pr-created',
    'pull-request-opened',
    'pr-merged',
    'pull-request-closed',
    'deployed',
    'commit-graph',
  ].map((name) => ({ name, enabled: false })),
];

/**
 * Prepares `acme`, with a triage general in each of two clusters, and its partner `globex`, which is told the name of
 * each alert. To save processes, the aggregator is also the general of the second cluster.
 */
export async function prepareIncidentMesh(options: IncidentMeshOptions): Promise<TwoOrgs & { start(): Promise<void> }> {
  const { dir, lab, slack, prometheusUrl, models, kubeconfigs } = options;
  const env = { APP_KEY: lab.privateKey, SLACK: slack.token, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: models.partner };
  const { acme, globex } = await prepareTwoOrgs({
    dir,
    preferPorts: false,
    launcher: await releasedDaemon(),
    env: { ...env, KUBECONFIG: '' },
  });
  for (const { name } of acme.nodes) await configureNode(acme, name, { routing: { defaults: true }, routes: ROUTES });
  // The faults share an alert name, and each needs its own investigation.
  await configureNode(acme, 'orchestrator', { alerts: { incidents: 'off' } });
  await configureNode(acme, 'reviewers', {
    generals: ['triage', 'priority'],
    tools: { kubernetes: { enabled: true }, prometheus: { url: prometheusUrl } },
    github: { baseUrl: lab.url, throttle: false, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } } },
    effects: { issues: 'on', comments: 'on', labels: 'on' },
    alerts: { issues: { repositories: ['acme/*'] } },
  });
  await configureNode(acme, 'aggregator', {
    node: { roles: ['aggregator', 'general'], cluster: FAR_CLUSTER },
    http: { general: { port: 0 } },
    generals: ['triage'],
    tools: { kubernetes: { enabled: true } },
    slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
    notices: { channels: [{ slack: '#ops' }] },
  });
  for (const org of ['acme', 'globex']) {
    const file = join(dir, org, POLICY_FILE_NAME);
    const [rules = ''] = (await readFile(file, 'utf8')).split('tests:');
    const forAlerts = rules.replace(/kinds: .*/, 'kinds: [needs_attention]');
    await writeFile(file, forAlerts.replace(/fields: .*/, 'private: true\n        fields: [details]'));
  }
  const start = async () => {
    acme.start('orchestrator');
    acme.start('reviewers', { OPENAI_BASE_URL: models.near, KUBECONFIG: kubeconfigs.near });
    acme.start('aggregator', { OPENAI_BASE_URL: models.far, KUBECONFIG: kubeconfigs.far });
    globex.startAll();
    await Promise.all([acme.waitUntilReady(), globex.waitUntilReady()]);
    lab.hook({ url: `${acme.url('aggregator')}/webhook/github`, secret: acme.secret });
  };
  return { acme, globex, start };
}
