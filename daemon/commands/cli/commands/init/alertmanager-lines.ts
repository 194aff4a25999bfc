import { basename, join } from 'node:path';
import { joinShellWords } from '#lib/shell-words.ts';
import { readFolderInfo } from '../org/folder.ts';
import { DEFAULT_LAYOUT } from '../org/layout.ts';
import type { InitContext } from './context.ts';

const SECRET_NAME = 'mindmesh-alertmanager';

/** Prints what Alertmanager needs to reach the node. The lines name the secret's file, so they may go into git. */
export async function describeAlertmanager({ files, checklist }: InitContext): Promise<void> {
  const { http, ingest } = (await files.load()).settings;
  const { path, secrets } = ingest.alertmanager;
  const file = secrets[0]?.file ?? 'SECRET_FILE';
  const { cluster } = files;
  if (cluster === undefined) {
    const host = ['0.0.0.0', '::'].includes(http.host) ? '127.0.0.1' : http.host.replace(/.*:.*/, '[$&]');
    return checklist.note(
      'Add this to alertmanager.yml. If Alertmanager has another user or machine, give it a copy of the secret’s file, and adapt the path and the host:',
      ...formatConfig(`http://${host}:${http.aggregator.port}${path}`, file, []),
    );
  }
  const layout = cluster.installer === 'helm' ? DEFAULT_LAYOUT : (await readFolderInfo(cluster.dir)).layout;
  const url = `http://gitlens-aggregator.${cluster.values?.at('namespaces', 'ops') ?? layout.namespaces.ops}.svc:8086${path}`;
  const source = `--from-file=secret=${join(cluster.given, 'keys', basename(file))}`;
  checklist.note(
    'Store the secret in the namespace of Alertmanager, here monitoring:',
    joinShellWords(['kubectl', 'create', 'secret', 'generic', SECRET_NAME, '--namespace', 'monitoring', source]),
  );
  // Helm replaces lists, and the chart's default route needs its default receiver.
  const config = formatConfig(url, `/etc/alertmanager/secrets/${SECRET_NAME}/secret`, ['  - name: "null"']);
  checklist.note(
    'Add this to the values of kube-prometheus-stack. For another Alertmanager, mount the Secret, and use the part below `config`:',
    'alertmanager:',
    `  alertmanagerSpec: { secrets: [${SECRET_NAME}] }`,
    '  config:',
    ...config.map((line) => `    ${line}`),
  );
}

/** An alert that matches any route no longer reaches the default receiver, so the last route restores that. */
function formatConfig(url: string, secretFile: string, otherReceivers: readonly string[]): string[] {
  return [
    'route:',
    '  routes:',
    '    - receiver: mindmesh # before your routes',
    '      group_by: [cluster, namespace, alertname]',
    '      repeat_interval: 4h # reminders show that an alert still fires',
    '      continue: true',
    '    - {} # after your routes: your default receiver still gets all other alerts',
    'receivers:',
    ...otherReceivers,
    '  - name: mindmesh',
    '    webhook_configs:',
    `      - url: ${url}`,
    '        send_resolved: true',
    `        http_config: { authorization: { credentials_file: ${JSON.stringify(secretFile)} } }`,
  ];
}
