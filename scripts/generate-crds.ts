// Writes deploy/talos/crds/ from the schemas in protocols/work/run.ts. With --check it writes nothing, and fails if a file
// is out of date.
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { stringify } from 'yaml';
import { RUN_RESOURCES } from '../daemon/kube/run-resource.ts';
import { RUN_KINDS } from '../protocols/work/run.ts';
import { runCrd } from './crds/run-crd.ts';

const HEADER = '# Made from protocols/work/run.ts by scripts/generate-crds.ts.\n';

for (const kind of RUN_KINDS) {
  const name = `deploy/talos/crds/${RUN_RESOURCES[kind].plural}.yaml`;
  const file = resolve(import.meta.dirname, '..', name);
  const text = HEADER + stringify(runCrd(kind), { lineWidth: 0, aliasDuplicateObjects: false });
  if (!process.argv.includes('--check')) {
    writeFileSync(file, text);
  } else if (readFileSync(file, 'utf8') !== text) {
    console.error(`${name} differs from the schemas: node scripts/generate-crds.ts`);
    process.exitCode = 1;
  }
}
