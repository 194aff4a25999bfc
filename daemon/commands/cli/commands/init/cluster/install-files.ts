import { isIP } from 'node:net';
import { join } from 'node:path';
import { joinShellWords } from '#lib/shell-words.ts';
import { ORG_FILES, readIssuer } from '../../../../../adapters/credentials/org-files.ts';
import { openOrg } from '../../../../../adapters/credentials/org-folder.ts';
import { VERSION } from '../../maintenance/version.ts';
import { createFolder, readFolderInfo, setLayout } from '../../org/folder.ts';
import type { InitContext } from '../context.ts';
import { type ForgePlan, listConnectedForges } from '../forge-plan.ts';
import { VALUES_FILE, writeSecretValues, writeValues } from './helm-values.ts';
import { splitSettings } from './split-settings.ts';
import type { ClusterTarget } from './target.ts';

/** Writes what the installer reads beside `mindmesh.yaml`. Writes nothing until a forge is connected. */
export async function writeInstallFiles(
  { files, terminal }: InitContext,
  { installer, dir, org }: ClusterTarget,
  plans: readonly ForgePlan[],
): Promise<void> {
  const loaded = await files.load();
  if (listConnectedForges(loaded, false).length === 0) return;
  const { effects, mesh } = loaded.settings;
  // The developer builds nothing without a sandbox, and bubblewrap cannot run in a Pod.
  if (effects.pullRequests === 'on' && loaded.sources.get('sandbox.jobs.enabled')?.from !== 'file')
    await files.save({ 'sandbox.jobs.enabled': true });

  const keysDir = join(dir, 'keys');
  // The root key may be kept offline.
  if ((await readIssuer(join(keysDir, ORG_FILES.issuer))) === undefined)
    await openOrg(keysDir, { org, network: mesh.network }, terminal.now() / 1_000);
  const webhookHost = findIngressHost(plans);
  if (installer === 'helm') {
    await writeSecretValues(keysDir);
    return writeValues(dir, splitSettings((await files.load()).text ?? '', files.file), webhookHost);
  }
  await createFolder(dir, org);
  const { layout } = await readFolderInfo(dir);
  await setLayout(dir, { ...layout, sharesSettings: true, ...(webhookHost && { webhookHost }) });
}

/** An IP address or a port cannot be the host of an Ingress, and leads to the Service in another way. */
function findIngressHost(plans: readonly ForgePlan[]): string | undefined {
  const urls = plans.flatMap(({ webhookUrl }) => (webhookUrl === undefined ? [] : new URL(webhookUrl)));
  return urls.find(({ hostname, port }) => port === '' && isIP(hostname.replace(/^\[|\]$/g, '')) === 0)?.hostname;
}

export function listInstallSteps({ installer, dir, given, org }: ClusterTarget): string[] {
  const values = [VALUES_FILE, `keys/${VALUES_FILE}`].flatMap((file) => ['--values', join(given, file)]);
  const command =
    installer === 'helm'
      ? joinShellWords([
          'helm',
          'upgrade',
          '--install',
          'mindmesh',
          `mindmesh-chart-${VERSION}.tgz`,
          '--wait',
          ...values,
        ])
      : `${joinShellWords(['scripts/bootstrap-org.sh', org, '--folder', dir])} --image IMAGE`;
  return [`Install or update the cluster: ${command}`, `Keep a copy of ${join(given, 'keys')}, which git ignores.`];
}
