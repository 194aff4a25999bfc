// Generates deploy/talos/crds/ from the schemas in protocols/work/run.ts.
import { stringify } from 'yaml';
import { RUN_RESOURCES } from '../../daemon/adapters/kube/run-resource.ts';
import { RUN_KINDS } from '../../protocols/work/run.ts';
import { runCrd } from './crds/run-crd.ts';
import { writeGenerated } from './render/write-generated.ts';

const HEADER = '# Generated from protocols/work/run.ts by scripts/generate/crds.ts.\n';

for (const kind of RUN_KINDS) {
  const yaml = stringify(runCrd(kind), { lineWidth: 0, aliasDuplicateObjects: false });
  writeGenerated(`deploy/talos/crds/${RUN_RESOURCES[kind].plural}.yaml`, HEADER + yaml);
}
