import type { V1Ingress } from '@kubernetes/client-node';
import type { Settings } from '../../daemon/config/config.ts';
import type { OrgFolder } from './folder.ts';
import type { Manifest } from './manifest.ts';
import type { ConfiguredNode } from './validate.ts';

export interface Outcome {
  readonly objects: readonly Manifest[];
  readonly nodes: readonly ConfiguredNode[];
  /** Why the nodes are not known to work. */
  readonly gaps: readonly string[];
}

export function printSummary({ org, key, layout }: OrgFolder, outcome: Outcome): void {
  const target = `-n ${layout.namespaces.ops} ${outcome.nodes[0]?.workload.kind.toLowerCase()}/mindos-orchestrator`;
  console.log('\nThe dashboard: forward its port, and open the link of the second command');
  console.log(`  kubectl port-forward ${target} 3000`);
  console.log(`  kubectl exec ${target} -- mindmesh ui`);
  const steps = [...outcome.gaps, ...listNextSteps(outcome)];
  console.log(['\nLeft to do (docs/kubernetes.md#settings)', ...steps].join('\n  - '));
  const verdict = outcome.gaps.length === 0 ? 'works' : 'is installed, with the gaps named above';
  console.log(`\n${org} ${verdict}. Its partners add this to their orgs.yaml:\norgs:\n  ${org}: { keys: [${key}] }`);
}

function* listNextSteps({ objects, nodes }: Outcome): Generator<string> {
  const generals = nodes.map(({ settings }) => settings).filter(({ node }) => node.roles.includes('general'));
  const fix = 'write keys/openai-api-key, or name another provider in the settings.';
  if (generals.some(lacksModel)) yield `Generals have no model, and answer by fixed rules: ${fix}`;
  const launchers = nodes.filter(
    ({ settings }) => settings.node.roles.includes('orchestrator') && settings.jobs.host !== 'off',
  );
  if (launchers.some(({ settings }) => lacksModel(settings))) yield `Coding agents have no model, so runs fail: ${fix}`;
  if (generals.some(({ github, gitea }) => !github.token && !github.app && !gitea.token)) {
    yield 'Generals cannot read GitHub: write keys/github-token, or name an App in the settings.';
  }
  const ingress: V1Ingress | undefined = objects.find(
    ({ kind, metadata }) => kind === 'Ingress' && metadata.name === 'gitlens-aggregator',
  );
  const host = ingress?.spec?.rules?.[0]?.host;
  yield host?.endsWith('.example')
    ? 'No webhook can come in from outside: write your host names into kubernetes/base/kustomization.yaml.'
    : `The way from outside to ${host ?? 'the aggregator'} was not tried: send a delivery from GitHub (docs/github.md).`;
}

function lacksModel({ model }: Settings): boolean {
  return !model.apiKey && !model.baseUrl && model.providers.length === 0;
}
