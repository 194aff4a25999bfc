import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { joinShellWords } from '#lib/shell-words.ts';
import { ORG_FILES, readIssuer } from '../../../../../adapters/credentials/org-files.ts';
import { openOrg } from '../../../../../adapters/credentials/org-folder.ts';
import { exists } from '../../../../../node/config/exists.ts';
import { createFileAtomic } from '../../../../../node/config/write-file.ts';
import { VERSION } from '../../maintenance/version.ts';
import { createFolder, readFolderInfo, setLayout } from '../../org/folder.ts';
import { DEFAULT_LAYOUT } from '../../org/layout.ts';
import type { InitContext } from '../context.ts';
import { type ForgePlan, isSetUp } from '../forge-plan.ts';
import type { NodeFiles } from '../node-files.ts';
import { checkParts, checkValueNames } from './check-values.ts';
import { writeSecrets } from './helm-secrets.ts';
import { FINGERPRINTS, type HelmValues, listChanges, readValues } from './helm-values.ts';
import { ignoreKeysInClones } from './ignore-keys.ts';
import { NEW_KEYS, setAsideReplacedKeys } from './key-fingerprints.ts';
import type { ClusterTarget } from './target.ts';

/** Runs before the setup reads a key or writes the values. @throws MeshError `config-invalid`, `setup-failed` */
export async function prepareInstallFiles({ checklist }: InitContext, target: ClusterTarget): Promise<void> {
  // Before the checks, so that kubectl cannot store an older key after they have failed.
  const earlier = join(target.dir, 'keys', NEW_KEYS);
  if (await exists(earlier)) {
    await rm(earlier);
    checklist.tick(
      `Deleted ${join(target.given, 'keys', NEW_KEYS)} of the previous run. If you have not stored its keys yet, pull, and pass their names to --new-keys`,
    );
  }
  for (const name of await setAsideReplacedKeys(target))
    checklist.warn(
      `The key ${name} has been replaced, so your copy is now ${join(target.given, 'keys', name)}.replaced, and will not be stored`,
      'The cluster keeps the current key. To restore a lost cluster, you need a copy of that one.',
    );
  if (target.values === undefined) return;
  checkValueNames(target.values, target.path);
  checkParts(target.values, target.path);
}

/** @throws MeshError `config-invalid` if the nodes of a Helm install would not start */
export async function checkInstallFiles({ files }: InitContext, { installer, path }: ClusterTarget): Promise<void> {
  const values = installer === 'helm' ? await readValues(files.file) : undefined;
  if (values) checkParts(values, path);
}

/** Writes what the installer reads besides the settings. Writes nothing until a forge or alerts are set up. */
export async function writeInstallFiles(
  context: InitContext,
  target: ClusterTarget,
  plans: readonly ForgePlan[],
): Promise<void> {
  const { files, terminal } = context;
  const { installer, dir, org, hasOrg } = target;
  const loaded = await files.load();
  if (!isSetUp(loaded, false)) return;
  const { effects, mesh } = loaded.settings;
  // The developer builds nothing without a sandbox, and bubblewrap cannot run in a Pod.
  if (effects.pullRequests === 'on' && loaded.sources.get('sandbox.jobs.enabled')?.from !== 'file')
    await files.save({ 'sandbox.jobs.enabled': true });

  const keysDir = join(dir, 'keys');
  // The root key may be kept offline.
  if (!hasOrg && (await readIssuer(join(keysDir, ORG_FILES.issuer))) === undefined)
    await openOrg(keysDir, { org, network: mesh.network }, terminal.now() / 1_000);
  const webhookHost = findIngressHost(plans);
  if (installer === 'helm') return writeHelmFiles(context, target, webhookHost);
  await createFolder(dir, org);
  const { layout } = await readFolderInfo(dir);
  await setLayout(dir, { ...layout, sharesSettings: true, ...(webhookHost && { webhookHost }) });
}

async function writeHelmFiles(
  { files, checklist }: InitContext,
  target: ClusterTarget,
  webhookHost: string | undefined,
): Promise<void> {
  const { dir, given, path, values, hasOrg } = target;
  const keysDir = join(dir, 'keys');
  // Nodes whose values do not name this key have generated their own first token.
  const needsToken = values === undefined || values.text.includes('keys/admin-token');
  for (const name of hasOrg ? [] : ['mesh-secret', ...(needsToken ? ['admin-token'] : [])])
    await createFileAtomic(join(keysDir, name), `${randomBytes(32).toString('hex')}\n`);
  if (webhookHost !== undefined) await files.saveValues({ 'ingress.hosts.webhooks': webhookHost });
  if (await exists(keysDir)) {
    await files.prepareSecrets();
    if (await ignoreKeysInClones(dir))
      checklist.tick(`Added /keys/ to ${join(given, '.gitignore')}. Commit that file, so that no clone commits a key`);
    await writeSecrets(target, files);
  }

  if (values === undefined) return;
  const saved = await readValues(files.file);
  const changes = listChangesForHelm(values, saved);
  if (changes.length > 0) checklist.tickChange(`Changed ${path}:`, ...changes);
  if (!isDeepStrictEqual(values.at(FINGERPRINTS), saved?.at(FINGERPRINTS)))
    checklist.tick(
      `Recorded the fingerprints of the keys. Commit and push ${path}, so that no clone stores an older key`,
    );
}

/** A new fingerprint needs a commit, but no run of Helm. */
function listChangesForHelm(before: HelmValues, after: HelmValues | undefined): string[] {
  return listChanges(before.at(), { ...Object(after?.at()), [FINGERPRINTS]: before.at(FINGERPRINTS) });
}

/** An IP address or a port cannot be the host of an Ingress, and leads to the Service in another way. */
function findIngressHost(plans: readonly ForgePlan[]): string | undefined {
  const urls = plans.flatMap(({ webhookUrl }) => (webhookUrl === undefined ? [] : new URL(webhookUrl)));
  return urls.find(({ hostname, port }) => port === '' && isIP(hostname.replace(/^\[|\]$/g, '')) === 0)?.hostname;
}

/** A clone that has not pulled cannot know that a key has been replaced, so only a first install applies all keys. */
async function listKeySteps({ dir, given, hasOrg }: ClusterTarget, runsHelm: boolean): Promise<string[]> {
  const keys = join(given, 'keys');
  const kubectl = (...words: string[]) => joinShellWords(['kubectl', ...words]);
  if (!hasOrg) return [`Store the keys in the cluster: ${kubectl('apply', '-k', keys)}`];
  const hasNew = await exists(join(dir, 'keys', NEW_KEYS));
  // The first install may be pending, or the new values may give a key to another namespace.
  const missing = `Add the keys that the cluster is missing, if any, and ignore each "already exists": ${kubectl('create', '-k', keys)}`;
  return [
    ...(runsHelm ? [missing] : []),
    ...(hasNew ? [`Store the new keys in the cluster: ${kubectl('apply', '-f', join(keys, NEW_KEYS))}`] : []),
  ];
}

export async function listInstallSteps(files: NodeFiles, target: ClusterTarget): Promise<string[]> {
  const { installer, dir, given, org, path, values, declaredKeys } = target;
  // A run without a new key may be the check of an edit, which Helm has yet to install.
  const hasNewKey = files.newKeys.length + declaredKeys.length > 0;
  const isOnlyKey = hasNewKey && values && listChangesForHelm(values, await readValues(files.file)).length === 0;
  const [keys, hasKeys] = [join(given, 'keys'), await exists(join(dir, 'keys'))];
  const helm = ['helm', 'upgrade', '--install', 'mindmesh', `mindmesh-chart-${VERSION}.tgz`, '--wait'];
  // If the values name no namespace, the release may be in any, and a guess would start a second release.
  const namespace = values ? values.at('namespaces', 'ops') : DEFAULT_LAYOUT.namespaces.ops;
  helm.push(...(namespace ? ['--namespace', String(namespace)] : []), '--values', path);
  const role = (await files.load()).settings.tools.kubernetes.enabled ? ['--cluster-tools'] : [];
  const script = `${joinShellWords(['scripts/bootstrap-org.sh', org, '--folder', dir, ...role])} --image IMAGE`;
  return [
    ...(hasKeys && installer === 'helm' ? await listKeySteps(target, !isOnlyKey) : []),
    ...(isOnlyKey ? [] : [`Install or update the cluster: ${installer === 'helm' ? joinShellWords(helm) : script}`]),
    ...(hasKeys ? [`Keep a copy of ${keys}, which git ignores.`] : []),
  ];
}
