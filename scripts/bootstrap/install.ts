import type { OrgFolder } from './folder.ts';
import { OWNER_LABEL, ownerOf, recordInstalled } from './inventory.ts';
import { getLive, kubectl } from './kubectl.ts';
import { findSame, isWorkload, type Manifest, refOf, type Workload } from './manifest.ts';
import type { Plan } from './plan.ts';
import { awaitHandover, awaitRollout } from './rollout.ts';

export function describePlan({ apply, create, adopt, prune }: Plan): void {
  for (const object of adopt) console.log(`  would label ${refOf(object)}`);
  for (const object of apply) console.log(`  would ${findSame(create, object) ? 'create' : 'apply'} ${refOf(object)}`);
  for (const object of prune) console.log(`  would delete ${refOf(object)}`);
}

/** Applies the objects without waiting for their Pods. Returns the obsolete objects that are left. */
export function applyPlan(plan: Plan, folder: OrgFolder): Manifest[] {
  const owner = ownerOf(folder);
  const apply = (objects: readonly Manifest[]): void => {
    const before = getLive(objects);
    const missing = objects.filter((object) => findSame(plan.create, object)).map((object) => withOwner(object, owner));
    // `create` never takes over an object that appeared in the meantime, and a later `apply` keeps the label.
    kubectl(['create'], missing);
    kubectl(['apply'], objects);
    // kubectl also reports unchanged objects as configured.
    for (const object of getLive(objects)) {
      const earlier = findSame(before, object);
      if (earlier === undefined) console.log(`  created ${refOf(object)}`);
      else if (versionOf(earlier) !== versionOf(object)) console.log(`  changed ${refOf(object)}`);
    }
  };
  recordInstalled(folder, plan.owned);
  kubectl(['label', `${OWNER_LABEL}=${owner}`], plan.adopt);

  console.log('\nNamespaces, Secrets and settings');
  apply(plan.apply.filter(({ kind }) => kind === 'Namespace'));
  apply(plan.apply.filter((object) => object.kind !== 'Namespace' && !isWorkload(object)));
  // New Pods would read the Secrets, and two Pods must not be the same machine of the tailnet.
  const conflicting = plan.prune.filter(
    ({ kind, metadata }) => kind === 'Secret' || metadata.name === 'mindmesh-border',
  );
  remove(conflicting);

  console.log('\nNodes');
  apply(plan.apply.filter(isWorkload));
  return plan.prune.filter((object) => !conflicting.includes(object));
}

/** Each step is idempotent, so another run continues after an interruption. */
export async function install(plan: Plan, folder: OrgFolder, orchestrator?: Workload): Promise<void> {
  const obsolete = applyPlan(plan, folder);
  const workloads = plan.apply.filter(isWorkload);
  await awaitRollout(workloads);
  const replaced = obsolete.filter(isWorkload);
  const successors = replaced.length === 0 || !orchestrator ? [] : [orchestrator, ...workloads.filter(isAggregator)];
  for (const successor of successors) await awaitHandover(replaced, successor);
  // Remove the aggregators first: the other nodes may still have to replicate their last events.
  const aggregators = replaced.filter(isAggregator);
  remove(aggregators);
  remove(obsolete.filter((object) => !findSame(aggregators, object)));
}

function isAggregator({ metadata }: Workload): boolean {
  return metadata.name === 'gitlens-aggregator';
}

function withOwner(object: Manifest, owner: string): Manifest {
  return { ...object, metadata: { ...object.metadata, labels: { ...object.metadata.labels, [OWNER_LABEL]: owner } } };
}

function versionOf({ metadata }: Manifest): number | string | undefined {
  return metadata.generation ?? metadata.resourceVersion;
}

function remove(objects: readonly Manifest[]): void {
  for (const object of objects) console.log(`  deleting ${refOf(object)}`);
  kubectl(['delete', '--ignore-not-found', '--cascade=foreground'], objects);
}
