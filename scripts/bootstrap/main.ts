// scripts/bootstrap-org.sh: brings a cluster to the state that an organisation's directory describes.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadPolicy } from '../../daemon/adapters/orgs/load-policy.ts';
import type { StatusView } from '../../protocols/api/operator.ts';
import { reportErrors } from '../rigs/cluster/report-errors.ts';
import { withUsage } from '../shared/with-usage.ts';
import { type OrgFolder, prepareFolder } from './folder.ts';
import { applyPlan, describePlan, install } from './install.ts';
import { OWNER_LABEL, writeUndo } from './inventory.ts';
import { Keys } from './keys.ts';
import { getLive, kustomize, mindmesh, requireCluster } from './kubectl.ts';
import { coreObject, findSame, isWorkload, type Manifest } from './manifest.ts';
import { addMissingKeys } from './missing-keys.ts';
import { type Options, parseOptions, USAGE, UsageError } from './options.ts';
import { makePlan } from './plan.ts';
import { preflight } from './preflight.ts';
import { render, withoutBorder } from './render.ts';
import { restore, withAwaitRestore } from './restore.ts';
import { applySharedSettings } from './shared-settings.ts';
import { smokeTest, smokeTestJoined } from './smoke-test.ts';
import { printJoinedSummary, printSummary } from './summary.ts';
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
  const manifests = kustomize(join(folder.path, 'kubernetes', options.environment));
  applySharedSettings(manifests, folder);
  const keys = new Keys(join(folder.path, 'keys'), options.isDryRun);
  await (folder.layout.joined ? installJoined : installHome)({ options, folder, manifests, keys });
}

interface Installation {
  readonly options: Options;
  readonly folder: OrgFolder;
  readonly manifests: readonly Manifest[];
  readonly keys: Keys;
}

async function installHome(installation: Installation): Promise<void> {
  const { options, folder, manifests, keys } = installation;
  const { namespaces } = folder.layout;
  await addMissingKeys(keys, manifests, folder);

  console.log('\nTailnet auth key');
  await prepareTailnet(options, keys, 'orchestrator');
  const hasTailnet = keys.has('tailnet-key') || hasOwnAuthKey(manifests, namespaces.border);

  console.log('\nPreflight checks');
  await loadPolicy({ file: join(folder.path, 'orgs.yaml'), self: folder.org });
  const wanted = hasTailnet ? manifests : withoutBorder(manifests, namespaces.border);
  const { objects, plan, nodes } = await check({ ...installation, manifests: wanted });
  const orchestrator = nodes.find(({ workload }) => workload.metadata.name === 'mindos-orchestrator');
  if (orchestrator === undefined) throw new Error(`kubernetes/${options.environment} has no mindos-orchestrator`);
  console.log(`  passed; the agent image is ${orchestrator.settings.jobs.image}`);
  if (options.isDryRun) return describePlan(plan);

  if (options.backupFile) {
    const waiting = await render(withAwaitRestore(wanted, namespaces.agents), folder, keys);
    applyPlan(makePlan(waiting, folder), folder);
    await restore(options.backupFile, orchestrator.workload);
  }
  // A restore has created the objects that the first plan would create.
  await install(options.backupFile ? makePlan(objects, folder) : plan, folder, orchestrator.workload);
  console.log('\nSmoke test');
  printSummary(folder, { objects, nodes, gaps: await smokeTest(nodes, orchestrator) });
}

async function installJoined(installation: Installation): Promise<void> {
  const { options, folder, keys } = installation;
  const { invite } = options;
  if (invite !== undefined) await keys.write('invite', () => invite);
  if (options.tailnetKeyFile || options.headscale) await prepareTailnet(options, keys, 'general');

  console.log('\nPreflight checks');
  const { plan, nodes } = await check(installation);
  const [general] = nodes;
  if (general === undefined || nodes.length > 1 || (general.workload.spec.replicas ?? 1) > 1)
    throw new Error(`an invite admits one node, so kubernetes/${options.environment} must have one Pod with generals`);
  console.log('  passed');
  if (options.isDryRun) return describePlan(plan);

  await install(plan, folder);
  console.log('\nSmoke test');
  const isAnswered = await smokeTestJoined(general);
  printJoinedSummary(mindmesh<StatusView>(general.workload, ['status']).cluster, isAnswered);
}

/** Renders the objects, and checks that they can be applied and that their nodes would start. */
async function check({ folder, manifests, keys }: Installation) {
  const objects = await render(manifests, folder, keys);
  for (const key of keys.unused()) console.log(`  warning: keys/${key} is unused, because no setting refers to it`);
  const plan = makePlan(objects, folder);
  preflight(plan, folder);
  const nodes = await Promise.all(objects.filter(isWorkload).map((each) => validateNode(each, plan.inputs)));
  return { objects, plan, nodes };
}

/** Whether the Secret with the tailnet's auth key comes from somewhere other than `keys/`. */
function hasOwnAuthKey(manifests: readonly Manifest[], namespace: string): boolean {
  const secret = coreObject('Secret', namespace, 'tailnet');
  return (
    findSame(manifests, secret) !== undefined ||
    getLive([secret]).some(({ metadata }) => !metadata.labels?.[OWNER_LABEL])
  );
}
