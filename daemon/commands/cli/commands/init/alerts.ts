import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isListedRepository } from '../../../offline/setup.ts';
import { getList, isOn, usageError } from '../../args.ts';
import type { InitContext } from './context.ts';
import { type ForgePlan, toMeshNames } from './forge-plan.ts';

/** Names the cluster, enables its tools, and creates the secret for Alertmanager. Keeps what the file already sets. */
export async function setUpAlerts(context: InitContext, isFirstRun: boolean): Promise<void> {
  const { files, questions, checklist } = context;
  if (files.cluster?.values?.at('settings', 'ops', 'ingest', 'alertmanager') !== undefined)
    throw usageError('--alerts edits settings.shared: move ingest.alertmanager there from settings.ops');
  const { settings } = await files.load();
  const isNew = settings.ingest.alertmanager.secrets.length === 0;
  const text = 'Name of the cluster, as in the label `cluster` of your alerts';
  const known = settings.node.cluster;
  // A new name would rename a cluster that is at work.
  const cluster = isFirstRun ? await questions.ask({ option: 'cluster', text, fallback: known, parse: String }) : known;
  if (cluster !== known) await files.save({ 'node.cluster': cluster });
  await setUpClusterTools(context);
  if (isNew) {
    const secret = await files.saveSecret('alertmanager-secret', randomBytes(32).toString('hex'));
    await files.save({ 'ingest.alertmanager.secrets': [secret] });
  }
  checklist.tick(
    `Alerts are investigated in the cluster ${cluster}`,
    'If the label `cluster` of your alerts has another value, pass it with --cluster.',
  );
}

async function setUpClusterTools({ files, questions, checklist, terminal: { env } }: InitContext): Promise<void> {
  const key = 'tools.kubernetes.enabled';
  if ((await files.load()).sources.get(key)?.from === 'file') return;
  // The service does not have the kubeconfig of this shell.
  const paths = files.service ? [] : (env.KUBECONFIG || join(env.HOME ?? '', '.kube/config')).split(delimiter);
  const kubeconfig = paths.find((path) => existsSync(path));
  if (files.cluster === undefined && kubeconfig === undefined)
    return checklist.warn(
      'The cluster tools are disabled, because the node has no kubeconfig',
      `Give it one in ~/.kube/config or KUBECONFIG, and set ${key}: true.`,
    );
  const scope = files.cluster ? 'with the role mindmesh-cluster-reader' : `in the current context of ${kubeconfig}`;
  const isWanted =
    (await questions.confirm(`Let investigations read Kubernetes, except Secrets, ${scope}`, 'yes')) ?? true;
  await files.save({ [key]: isWanted });
  if (isWanted) checklist.tick(`Investigations read Kubernetes, except Secrets, ${scope}`);
}

/** Any alert can lead to a listed repository, so this takes `--alerts` with the repository's name, or a yes. */
export async function offerRepositories(context: InitContext, plans: readonly ForgePlan[]): Promise<void> {
  const { args, files, questions, checklist } = context;
  const { alerts, ingest } = (await files.load()).settings;
  const names = (plans.length > 0 ? plans.flatMap(toMeshNames) : ingest.poll.repositories).filter(
    (name) => !isListedRepository(alerts.repositories, name),
  );
  if (names.length === 0) return;
  const effect = `read ${names.join(', ')}, and quote the code in your channels`;
  const isNamed = isOn(args, 'alerts') && getList(args, 'repository').length > 0;
  if (!isNamed && !(await questions.confirm(`Let investigations ${effect}`, 'no')))
    return checklist.show({
      blockers: [
        `Investigations cannot name or revert a change in ${names.join(', ')}.`,
        `To add a repository to alerts.repositories, run \`${files.command} REPOSITORY --alerts\`.`,
      ],
    });
  await files.save({ 'alerts.repositories': [...alerts.repositories, ...names] });
  checklist.tick(`Investigations may ${effect}`);
}
