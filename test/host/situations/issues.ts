import assert from 'node:assert/strict';
import { type Agent, request } from 'node:http';
import type { DevMesh } from '../../../daemon/commands/dev/mesh.ts';
import { settledStory } from '../../e2e/mesh.ts';
import { signatureOf } from '../../support/github.ts';
import { nextUuid } from '../../support/seeded-data.ts';

let issues = 0;

/** Returns the signed webhook of a new issue. */
export function signIssue(mesh: DevMesh, text = 'It does not start.') {
  const issue = { number: ++issues, title: 'Broken', body: text, user: { login: 'ann' } };
  return signWebhook(mesh, 'issues', { action: 'opened', issue });
}

export function signWebhook(mesh: DevMesh, event: string, payload: object, node = 'aggregator') {
  const body = JSON.stringify({ ...payload, repository: { full_name: 'acme/app' } });
  const delivery = nextUuid();
  const headers: Record<string, string> = {
    'content-type': 'application/json',
    'x-github-event': event,
    'x-github-delivery': delivery,
    'x-hub-signature-256': signatureOf(mesh.secret, body),
  };
  return { url: `${mesh.url(node)}/webhook/github`, delivery, headers, body: Buffer.from(body) };
}

/** Resolves to the status of the response. */
export function post({ url, headers, body }: ReturnType<typeof signIssue>, agent?: Agent): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(url, { method: 'POST', headers, agent }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end(body);
  });
}

/** Returns the id of the delivery. */
export async function postIssue(mesh: DevMesh): Promise<string> {
  const webhook = signIssue(mesh);
  assert.equal(await post(webhook), 202);
  return webhook.delivery;
}

export async function hasConcern(mesh: DevMesh, node: string, pattern: RegExp): Promise<boolean> {
  return (await mesh.status(node)).concerns.some(({ problem }) => pattern.test(problem));
}

export async function assertDone(mesh: DevMesh, delivery: string): Promise<void> {
  assert.equal((await settledStory(mesh, delivery, 120_000)).settled?.outcome, 'done');
}
