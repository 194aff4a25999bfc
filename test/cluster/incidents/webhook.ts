import { execFileSync } from 'node:child_process';
import { waitFor } from '../../support/wait-for.ts';
import type { Namespace } from '../namespace.ts';
import { applyOwned, createObject } from './objects.ts';
import { applyAll, awaitRollout, createService } from './shop.ts';
import { createDeployment, DEADLINE_MS } from './workloads.ts';

const SERVER = `const { createServer } = await import('node:https');
  const { json } = await import('node:stream/consumers');
  createServer({ key: process.env.PEM, cert: process.env.PEM }, async (message, answer) => {
    const { apiVersion, kind, request } = await json(message);
    const allowed = 'cost-center' in (request.object.metadata.labels ?? {});
    const status = allowed ? undefined : { code: 403, message: 'the label cost-center is required' };
    answer.setHeader('content-type', 'application/json');
    answer.end(JSON.stringify({ apiVersion, kind, response: { uid: request.uid, allowed, status } }));
  }).listen(8080);`;

/** Starts an admission webhook that rejects new Pods of this namespace unless they have the label `cost-center`. */
export async function startWebhook(namespace: Namespace): Promise<void> {
  const host = `label-policy.${namespace.name}.svc`;
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=${host}`;
  const args = `${request} -addext subjectAltName=DNS:${host} -keyout -`.split(' ');
  const pem = execFileSync('openssl', args, { encoding: 'utf8', stdio: 'pipe' });
  const container = {
    env: [{ name: 'PEM', value: pem }],
    ports: [{ containerPort: 8080 }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 },
  };
  await applyAll(namespace, createDeployment('label-policy', SERVER, container), createService('label-policy'));
  await awaitRollout(namespace, 'label-policy');

  const webhook = {
    name: 'labels.policy.example.org',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    timeoutSeconds: 30,
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace.name } },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['pods'], operations: ['CREATE'] }],
    clientConfig: {
      service: { namespace: namespace.name, name: 'label-policy', port: 80 },
      caBundle: btoa(pem.slice(pem.indexOf('-----BEGIN CERTIFICATE'))),
    },
  };
  await applyOwned(namespace, [
    createObject('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', `labels-${namespace.name}`, {
      webhooks: [webhook],
    }),
  ]);
  const { spec } = createDeployment('trial', '').spec.template;
  const overrides = `--overrides=${JSON.stringify({ spec })}`;
  const tryPod = () => namespace.kubectl('run', 'trial', '--image=none', overrides, '--dry-run=server').catch(String);
  await waitFor('the webhook to reject a Pod', async () => /denied the request/.test(await tryPod()), DEADLINE_MS);
}
