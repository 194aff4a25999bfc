import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { KubeClient } from '../../daemon/adapters/kube/client.ts';
import { verifyServiceAccountToken } from '../../daemon/adapters/kube/token-review.ts';
import { accessTo } from '../support/kube-access.ts';

interface Review {
  readonly kind: string;
  readonly spec: { readonly token: string; readonly audiences: readonly string[] };
}

const ACCOUNT = { username: 'system:serviceaccount:agents:mindmesh' };

/**
 * Answers like the API server:
 * https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-review-v1/
 */
const STATUS: Readonly<Record<string, object>> = {
  good: { authenticated: true, audiences: ['mindmesh'], user: ACCOUNT },
  'of a person': { authenticated: true, audiences: ['mindmesh'], user: { username: 'ada' } },
  'for any audience': { authenticated: true, user: ACCOUNT },
  expired: { error: '[invalid bearer token, service account token has expired]', user: {} },
};

async function clientOf(t: TestContext): Promise<KubeClient> {
  const server = createServer(async (request, response) => {
    const review = (await json(request)) as Review;
    assert.equal(`${request.method} ${request.url}`, 'POST /apis/authentication.k8s.io/v1/tokenreviews');
    assert.deepEqual([review.kind, review.spec.audiences], ['TokenReview', ['mindmesh']]);
    response.writeHead(201, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ ...review, status: STATUS[review.spec.token] }));
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const config = accessTo(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return new KubeClient({ namespace: 'ops' }, { config });
}

test('kube / token review / only a valid token of a service account for this audience counts', async (t) => {
  const client = await clientOf(t);
  assert.equal(await verifyServiceAccountToken('good', 'mindmesh', client), 'agents/mindmesh');
  const refused = async (token: string, problem: RegExp) => {
    await assert.rejects(verifyServiceAccountToken(token, 'mindmesh', client), {
      code: 'enrolment-refused',
      message: problem,
    });
  };
  await refused('of a person', /does not belong to a service account/);
  await refused('for any audience', /not issued for the audience mindmesh/);
  await refused('expired', /service account token has expired/);
});
