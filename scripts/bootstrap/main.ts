// scripts/bootstrap-org.sh: brings a cluster to the state that an organisation's directory describes.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadPolicy } from '../../daemon/orgs/load-policy.ts';
import { reportErrors } from '../cluster/report-errors.ts';
import { withUsage } from '../with-usage.ts';
import { prepareFolder } from './folder.ts';
import { describePlan, install } from './install.ts';
import { OWNER_LABEL, writeUndo } from './inventory.ts';
import { Keys } from './keys.ts';
import { getLive, kustomize, requireCluster } from './kubectl.ts';
import { coreObject, findSame, isWorkload, type Manifest } from './manifest.ts';
import { addMissingKeys } from './missing-keys.ts';
import { type Options, parseOptions, USAGE, UsageError } from './options.ts';
import { makePlan } from './plan.ts';
import { preflight } from './preflight.ts';
import { render, withoutBorder } from './render.ts';
import { smokeTest } from './smoke-test.ts';
import { printSummary } from './summary.ts';
import { prepareTailnet } from './tailnet.ts';
import { validateNode } from './validate.ts';

process.exitCode = await reportErrors(() => withUsage(USAGE, main), 'bootstrap-org');

async function main(): Promise<number> {
  try {
    await bootstrap(parseOptions(process.argv.slice(2)));
    return 0;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`bootstrap-org: ${error.message} (see --help)`);
    return 2;
  }
}

async function bootstrap(options: Options): Promise<void> {
  requireCluster();
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-bootstrap-'));
  console.log(`Directory and keys of ${options.org}: ${options.folder}`);
  const folder = await prepareFolder(options, scratch.path);
  if (!options.isDryRun) await writeUndo(folder);
  const { namespaces } = folder.layout;
  const manifests = kustomize(join(folder.path, 'kubernetes', options.environment));
  const keys = new Keys(join(folder.path, 'keys'), options.isDryRun);
  await addMissingKeys(keys, manifests, folder);

  console.log('\nTailnet auth key');
  await prepareTailnet(options, keys);
  const hasTailnet = keys.has('tailnet-key') || hasOwnAuthKey(manifests, namespaces.border);

  console.log('\nPreflight checks');
  await loadPolicy({ file: join(folder.path, 'orgs.yaml'), self: folder.org });
  const objects = await render(hasTailnet ? manifests : withoutBorder(manifests, namespaces.border), folder, keys);
  for (const key of keys.unused()) console.log(`  warning: keys/${key} is unused, because no setting refers to it`);
  const plan = makePlan(objects, folder);
  preflight(plan, folder);
  const nodes = await Promise.all(objects.filter(isWorkload).map((each) => validateNode(each, plan.inputs)));
  const orchestrator = nodes.find(({ workload }) => workload.metadata.name === 'mindos-orchestrator');
  if (orchestrator === undefined) throw new Error(`kubernetes/${options.environment} has no mindos-orchestrator`);
  console.log(`  passed; the agent image is ${orchestrator.settings.jobs.image}`);
  if (options.isDryRun) return describePlan(plan);

  await install(plan, folder, orchestrator.workload);
  console.log('\nSmoke test');
  printSummary(folder, { objects, nodes, gaps: await smokeTest(nodes, orchestrator) });
}

/** Whether the Secret with the tailnet's auth key comes from somewhere other than `keys/`. */
function hasOwnAuthKey(manifests: readonly Manifest[], namespace: string): boolean {
  const secret = coreObject('Secret', namespace, 'tailnet');
  return (
    findSame(manifests, secret) !== undefined ||
    getLive([secret]).some(({ metadata }) => !metadata.labels?.[OWNER_LABEL])
  );
}
