import type { Settings } from '../../daemon/node/config/config.ts';
import type { OrgFolder } from './folder.ts';
import type { Manifest } from './manifest.ts';
import { findWebhookIngress, isPlaceholder } from './shared-settings.ts';
import type { ConfiguredNode } from './validate.ts';

export interface Outcome {
  readonly objects: readonly Manifest[];
  readonly nodes: readonly ConfiguredNode[];
  /** What the smoke test could not verify. */
  readonly gaps: readonly string[];
}

const MODEL_FIX = 'create keys/openai-api-key, or configure another provider in the settings.';

export function printSummary({ org, key, layout }: OrgFolder, outcome: Outcome): void {
  const target = `-n ${layout.namespaces.ops} ${outcome.nodes[0]?.workload.kind.toLowerCase()}/mindos-orchestrator`;
  console.log('\nTo open the dashboard, forward its port, then open the link that the second command prints:');
  console.log(`  kubectl port-forward ${target} 3000`);
  console.log(`  kubectl exec ${target} -- mindmesh ui`);
  if (layout.expose) {
    console.log('\nTo add a cluster (docs/clusters.md):');
    console.log(`  kubectl exec ${target} -- mindmesh org invite --roles general --cluster NAME`);
  }
  const steps = [...outcome.gaps, ...listNextSteps(outcome)];
  if (steps.length > 0) console.log(['\nNext steps (docs/kubernetes.md#settings)', ...steps].join('\n  - '));
  const verdict = outcome.gaps.length === 0 ? 'works' : 'is installed, but not fully verified (see above)';
  console.log(`\n${org} ${verdict}. Partner orgs add this to their orgs.yaml:\norgs:\n  ${org}: { keys: [${key}] }`);
}

export function printJoinedSummary(cluster: string, isAnswered: boolean): void {
  const gap = `has joined, but cannot answer questions without a model: ${MODEL_FIX} Then run this script again.`;
  console.log(
    `\nThe cluster ${cluster} ${isAnswered ? `works: \`mindmesh ask --cluster ${cluster}\` is answered.` : gap}`,
  );
}

function* listNextSteps({ objects, nodes }: Outcome): Generator<string> {
  const generals = nodes.map(({ settings }) => settings).filter(({ node }) => node.roles.includes('general'));
  if (generals.some(hasNoModel)) yield `Generals have no model, so they use only the fixed rules: ${MODEL_FIX}`;
  const launchers = nodes.filter(
    ({ settings }) => settings.node.roles.includes('orchestrator') && settings.jobs.host !== 'off',
  );
  if (launchers.some(({ settings }) => hasNoModel(settings)))
    yield `Coding agents have no model, so runs fail: ${MODEL_FIX}`;
  if (generals.some(({ github, gitea }) => !github.token && !github.app && !gitea.token)) {
    yield 'Generals cannot read GitHub: create keys/github-token, or configure a GitHub App in the settings.';
  }
  const host = findWebhookIngress(objects)?.spec?.rules?.[0]?.host;
  if (!isPlaceholder(host))
    yield `External access to ${host ?? 'the aggregator'} was not tested: send a webhook delivery from your forge.`;
  else if (nodes.every(({ settings }) => settings.ingest.poll.repositories.length === 0))
    yield 'The Ingress has placeholder host names, so no webhook can reach it: set your host names in kubernetes/base/kustomization.yaml.';
}

export function hasNoModel({ model }: Settings): boolean {
  return !model.apiKey && !model.baseUrl && model.providers.length === 0;
}
