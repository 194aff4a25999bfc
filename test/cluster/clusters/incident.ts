import assert from 'node:assert/strict';
import type { ExplainView } from '../../../protocols/api/operator.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { notification } from '../../support/alerts.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ingestUrl } from '../installs/operator.ts';
import type { Site } from './site.ts';
import { ALERT_SECRET } from './stand-ins.ts';

export const WAIT_MS = 120_000;
/** Only the log of `ledger`, in the home cluster, has it. */
export const CAUSE = 'all 40 connections of the pool are in use';
/** Starts `orders` in the second cluster, which fails because of `ledger` at home. Both Pods have Node. */
export async function plantIncident(home: Site, eu: Site): Promise<void> {
  const plant = (site: Site, namespace: string, name: string, line: string) =>
    site.type(`kubectl create namespace ${namespace}
      kubectl create deployment ${name} -n ${namespace} --image=${DAEMON_IMAGE} -- \
        sh -c 'echo ${btoa(`${line}\n`)} | base64 -d; exec sleep infinity'
      kubectl rollout status deployment/${name} -n ${namespace} --timeout=2m`);
  await Promise.all([
    plant(home, 'payments', 'ledger', `error: ${CAUSE}`),
    plant(eu, 'shop', 'orders', 'error: ledger.payments.svc.acme.internal answered 503'),
  ]);
}

/**
 * Sends an alert about the second cluster to the home cluster, as Alertmanager does, and returns its event id.
 * @param workload `NAMESPACE/SERVICE`. Alerts that share either are one incident.
 */
export async function sendAlert(alertname: string, workload: string, summary = ''): Promise<string> {
  const [namespace = '', service = ''] = workload.split('/');
  const labels = { alertname, cluster: 'eu', namespace, service, severity: 'critical' };
  const group = { groupKey: alertname, groupLabels: { alertname }, commonLabels: labels };
  const response = await fetch(`${await ingestUrl('mindmesh')}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${ALERT_SECRET}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{ labels, summary, startsAt: new Date().toISOString() }], group)),
  });
  const body = await response.text();
  assert.equal(response.status, 202, body);
  return JSON.parse(body).event_id;
}

/** Waits for the result of the triage general. */
export function awaitTriage(home: Site, event: string) {
  const read = async () => {
    const { tasks } = await home.mindmesh<ExplainView>(`explain ${event}`);
    const task = tasks.find(({ general }) => general === 'triage-general');
    return task?.result ?? assert.fail(JSON.stringify(tasks));
  };
  return waitFor(`the triage of ${event}`, read, WAIT_MS);
}
