import assert from 'node:assert/strict';
import type { DevMesh } from '../../../daemon/commands/dev/mesh.ts';
import { MINUTE_MS } from '../../../protocols/time.ts';
import { buildBrokenShop, NEW_COMMIT, OLD_COMMIT, serveObjects } from '../../support/alerting/broken-shop.ts';
import { notification } from '../../support/alerts.ts';

/** A Deployment that crashes after a rollout, and the alerts that follow, the critical one first. */
export interface Incident {
  readonly namespace: string;
  readonly app: string;
  readonly log: string;
  readonly diagnosis: string;
  readonly alerts: Readonly<Record<string, string>>;
}

export const ENDED: Incident = {
  namespace: 'billing',
  app: 'invoices',
  log: 'FATAL cannot connect to postgres:5432: too many clients',
  diagnosis: 'The invoices Pod crashes, because its database accepts no more connections.',
  alerts: { InvoicesDown: 'No invoice has been sent for 2 minutes' },
};

export const FIRING: Incident = {
  namespace: 'shop',
  app: 'orders',
  log: 'FATAL the gateway returned 429 Too Many Requests, in handle (src/retry-failed.js:2)',
  diagnosis: 'The orders Pod crashes, because retried payments overload the gateway.',
  alerts: {
    HighErrorRate: '7 % of checkouts fail',
    KubePodCrashLooping: 'The container app restarts again and again',
    KubeDeploymentReplicasMismatch: 'The Deployment has fewer ready Pods than it should',
  },
};

/** The cluster `production`, in which one incident happens at a time. */
export class Production {
  #objects: ReturnType<typeof buildBrokenShop> = {};
  #logLine = '';
  #startsAt = '';

  readonly respond = (path: string): unknown =>
    path.endsWith('/log') ? this.#logLine : serveObjects(this.#objects, path);

  /** @param commits the last two that were deployed */
  break({ namespace, app, log }: Incident, now: number, [from = '', to = '']: readonly string[]): void {
    const text = JSON.stringify(buildBrokenShop(now, namespace))
      .replaceAll('orders', app)
      .replaceAll(OLD_COMMIT.slice(0, 7), from.slice(0, 12))
      .replaceAll(NEW_COMMIT.slice(0, 7), to.slice(0, 12));
    this.#objects = JSON.parse(text);
    this.#logLine = `${new Date(now - MINUTE_MS).toISOString()} ${log}\n`;
    this.#startsAt = new Date(now - 2 * MINUTE_MS).toISOString();
  }

  /** Sends each alert as a group of its own. With `endedAt`, they are resolved. */
  async notify(mesh: DevMesh, { namespace, app, alerts }: Incident, endedAt?: number): Promise<void> {
    for (const [at, [alertname, summary]] of Object.entries(alerts).entries()) {
      const place = { cluster: 'production', namespace, service: app, repository: 'acme/shop' };
      const labels = { alertname, severity: at === 0 ? 'critical' : 'warning', ...place };
      const status = endedAt === undefined ? 'firing' : 'resolved';
      const endsAt = endedAt === undefined ? undefined : new Date(endedAt).toISOString();
      const alert = { status, labels, annotations: { summary }, startsAt: this.#startsAt, endsAt };
      const group = { status, alerts: [alert], groupKey: alertname, groupLabels: { alertname }, commonLabels: labels };
      const response = await fetch(`${mesh.url('aggregator')}/webhook/alertmanager`, {
        method: 'POST',
        headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
        body: JSON.stringify(notification([], group)),
      });
      assert.equal(response.status, 202);
    }
  }
}
