import { existsSync, globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { loadGenerals } from '../../daemon/adapters/templates/generals.ts';
import { findGeneralKind } from '../../protocols/generals.ts';
import { readText } from './keys.ts';
import { containerOf, isWorkload, type Manifest, type Workload } from './manifest.ts';

export interface OrgGenerals {
  /** By path below `generals/`. */
  readonly files: ReadonlyMap<string, string>;
  /** The generals that are not built in. */
  readonly custom: readonly { readonly name: string; readonly specialisations: readonly string[] }[];
}

const PROTOTYPE = 'general-purpose-general';

/** @throws MeshError `general-invalid`, as a node would at startup */
export async function readGenerals(folder: string): Promise<OrgGenerals> {
  const dir = join(folder, 'generals');
  if (!existsSync(dir)) return { files: new Map(), custom: [] };
  const { manifests } = await loadGenerals({ own: dir });
  // Nodes do not read labelled cases.
  const paths = globSync('*/**', { cwd: dir, exclude: ['*/eval.json'] }).filter((path) =>
    statSync(join(dir, path)).isFile(),
  );
  const invalid = paths.find((path) => !/^[\w./-]+$/.test(path));
  if (invalid)
    throw new Error(`rename generals/${invalid}: ConfigMap keys may only contain letters, digits, ., _ and -`);
  return {
    files: new Map(paths.sort().map((path) => [path, readText(join(dir, path))])),
    custom: [...manifests.values()]
      .filter(({ name }) => findGeneralKind(name) === undefined)
      .map(({ name, specialisations }) => ({ name, specialisations })),
  };
}

/** In the full profile each general has its own Pods. Returns workloads for the custom generals that have none yet. */
export function customWorkloads(objects: readonly Manifest[], { custom }: OrgGenerals): Workload[] {
  const workloads = objects.filter(isWorkload);
  const prototype = workloads.find(({ metadata }) => metadata.name === PROTOTYPE);
  if (prototype === undefined) return [];
  return custom
    .filter(({ name }) => !workloads.some(({ metadata }) => metadata.name === name))
    .map(({ name, specialisations }) => {
      const workload: Workload = JSON.parse(JSON.stringify(prototype).replaceAll(PROTOTYPE, name));
      const variable = containerOf(workload).env?.find((each) => each.name === 'SPECIALIZATION');
      if (variable) variable.value = specialisations.join(',');
      workload.spec.replicas = 1;
      return workload;
    });
}
