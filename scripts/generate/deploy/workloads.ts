import { GENERALS } from '../../../protocols/generals.ts';
import { PORTS } from '../../../protocols/names.ts';
import type { SecretVariable, Workload } from './workload.ts';

const GITHUB: SecretVariable = { variable: 'GITHUB_TOKEN', secret: 'github', key: 'token' };

const MODELS_PORT = 8091;

export const AGGREGATOR: Workload = {
  name: 'gitlens-aggregator',
  namespace: 'ops',
  role: 'aggregator',
  serviceAccount: 'mindmesh',
  labels: { app: 'gitlens-aggregator' },
  scaling: { least: 2, most: 8, cpu: 70 },
  env: { MINDOS_URL: `http://mindos-orchestrator:${PORTS.orchestrator}` },
  secrets: [
    { variable: 'GITHUB_WEBHOOK_SECRET', secret: 'github', key: 'webhook-secret' },
    { variable: 'ALERTMANAGER_WEBHOOK_SECRET', secret: 'alertmanager', key: 'webhook-secret' },
    { variable: 'GRAFANA_WEBHOOK_SECRET', secret: 'grafana', key: 'webhook-secret' },
    GITHUB,
    { variable: 'DISCORD_TOKEN', secret: 'discord-ops-secrets', key: 'bot-token' },
    { variable: 'MINDMESH_SLACK_TOKEN', secret: 'slack', key: 'bot-token' },
  ],
};

export const ORCHESTRATOR: Workload = {
  name: 'mindos-orchestrator',
  namespace: 'ops',
  role: 'orchestrator',
  serviceAccount: 'mindos-orchestrator',
  labels: { app: 'mindos-orchestrator' },
  hasTemplates: true,
  scaling: { least: 2, most: 10, cpu: 70, memory: 80 },
  models: MODELS_PORT,
  env: {
    KUBERNETES_NAMESPACE: 'claude-jobs',
    JOB_GATEWAY_PORT: String(MODELS_PORT),
    JOB_GATEWAY_URL: `http://mindos-orchestrator.ops:${MODELS_PORT}`,
  },
  secrets: [GITHUB, { variable: 'OPENAI_API_KEY', secret: 'llm-secrets', key: 'openai-api-key' }],
};

/** Nodes that accept events and assign them. */
export const DECIDERS: readonly Workload[] = [AGGREGATOR, ORCHESTRATOR];

/** The only node that is on a tailnet. Coding agents are run by the others, which need no privileged namespace. */
export const BORDER: readonly Workload[] = [
  {
    name: 'mindmesh-border',
    namespace: 'border',
    role: 'orchestrator',
    serviceAccount: 'mindmesh',
    labels: { app: 'mindmesh-border' },
    replicas: 1,
    env: {},
    secrets: [GITHUB],
  },
];

/** The other generals have a fixed number of replicas. */
const SCALING_BY_GENERAL: Readonly<Record<string, Workload['scaling']>> = {
  'code-review-general': { least: 2, most: 10, cpu: 70, memory: 80 },
};

export const WORKERS: readonly Workload[] = GENERALS.map(({ name, specialisations, replicas }) => ({
  ...generalWorkload(name),
  ...(name in SCALING_BY_GENERAL ? { scaling: SCALING_BY_GENERAL[name] } : { replicas }),
  env: { GENERAL_TYPE: name, SPECIALIZATION: specialisations.join(',') },
}));

export function generalWorkload(name: string): Workload {
  return {
    name,
    namespace: 'agents',
    role: 'general',
    serviceAccount: 'mindmesh',
    labels: { app: 'llm-general', type: name },
    env: {},
    secrets: [GITHUB, { variable: 'OPENAI_API_KEY', secret: 'llm-secrets', key: 'openai-api-key' }],
  };
}
