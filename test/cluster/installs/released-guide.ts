// A Helm install without `mindmesh init`: the values are written by hand, and the keys are passed as values.
import { parse } from 'yaml';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import type { Forge } from '../clusters/forge.ts';

/** Reads `values.yaml` and `webhook-secret`. */
export const RELEASED_INSTALL = `mindmesh org init acme --dir acme-keys
helm install mindmesh mindmesh-chart-0.7.0.tgz --values values.yaml --wait \\
  --set-file org.issuer=acme-keys/issuer.json --set-file keys.github-webhook-secret=webhook-secret
`;

/** Reads `values.yaml`. The release keeps its keys. */
export const RELEASED_UPGRADE = 'helm upgrade mindmesh mindmesh-chart-0.7.0.tgz --values values.yaml --wait';
export const RELEASED_EXPOSE = `${RELEASED_UPGRADE} --set expose.address=${NODE_ADDRESS} --set expose.type=NodePort`;

/** Values for Argo CD and Flux, without `settings.shared`. */
export const RELEASED_GITOPS = `
image: registry.example.org/mindmesh:0.7.0
profile: small
volumes: { enabled: true }
namespaces: { ops: mindmesh, agents: mindmesh-agents, jobs: mindmesh-jobs, border: mindmesh-border }
ingress:
  hosts: { webhooks: webhooks.example.org, orchestrator: mindmesh.example.org }
settings:
  ops:
    node: { cluster: home }
    org: { requireCredentials: true }
    model: &model { provider: anthropic, apiKey: { file: keys/anthropic } }
  agents:
    node: { cluster: home }
    model: *model
    sandbox: { jobs: { enabled: true } }
`;

const VALUES = `
image: registry.example.org/mindmesh:0.7.0
ingress:
  hosts: { webhooks: webhooks.example.org, orchestrator: mindmesh.example.org }
settings:
  ops:
    node: { cluster: home }
    org: { requireCredentials: true }
    model: &model { provider: anthropic, apiKey: { file: keys/anthropic } }
  agents:
    node: { cluster: home }
    model: *model
    tools: { kubernetes: { enabled: true } }
    sandbox: { jobs: { enabled: true } }
    effects: { pullRequests: 'on', comments: 'on', labels: 'on' }
`;

/** Returns values that also enable the developer's tests, with these servers. */
export function toReleasedValues({ settings, keys }: Forge, modelUrl: string) {
  const values = parse(VALUES);
  // Both parts share this object.
  values.settings.ops.model.baseUrl = `${modelUrl}/v1`;
  Object.assign(values.settings.ops, settings.ops);
  values.settings.agents.gitea = settings.agents.gitea;
  return { ...values, keys: { ...keys, anthropic: 'the-key-of-the-model' } };
}
