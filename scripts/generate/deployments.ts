// Generates the Deployments in deploy/.
import { stringify } from 'yaml';
import { manifestsOf } from './deploy/workload.ts';
import { BORDER, DECIDERS, WORKERS } from './deploy/workloads.ts';
import { writeGenerated } from './render/write-generated.ts';

const HEADER = '# Made by scripts/generate/deployments.ts: change it with kustomize.\n';
const FILES = {
  'talos/gitlens-mindos-deployment.yaml': DECIDERS,
  'talos/llm-generals-deployment.yaml': WORKERS,
  'tailnet/border-deployment.yaml': BORDER,
};

for (const [name, workloads] of Object.entries(FILES)) {
  const documents = workloads.flatMap(manifestsOf).map((each) => stringify(each, { aliasDuplicateObjects: false }));
  writeGenerated(`deploy/${name}`, HEADER + documents.join('---\n'));
}
