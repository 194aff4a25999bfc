import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { KubeClient } from './client.ts';

/** https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-review-v1/ */
const ReviewSchema = z.object({
  status: z.object({
    authenticated: z.boolean().default(false),
    audiences: z.array(z.string()).default([]),
    user: z.object({ username: z.string().default('') }).prefault({}),
    error: z.string().optional(),
  }),
});

/**
 * Returns the service account that a token for this audience belongs to, as NAMESPACE/NAME.
 * @throws MeshError `enrolment-refused` if the token is not valid, `cluster-unavailable`, `cluster-refused`
 */
export async function verifyServiceAccountToken(
  token: string,
  audience: string,
  client: Pick<KubeClient, 'create'>,
): Promise<string> {
  const review = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenReview',
    spec: { token, audiences: [audience] },
  };
  const { status } = ReviewSchema.parse(await client.create({ resource: 'tokenreviews' }, review));
  // A server without audience support returns none, and has accepted a token for any audience.
  if (!status.authenticated || !status.audiences.includes(audience)) {
    throw invalidTokenError(status.error ?? `it was not issued for the audience ${audience}`);
  }
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(status.user.username) ?? [];
  if (namespace === undefined) throw invalidTokenError('it does not belong to a service account');
  return `${namespace}/${name}`;
}

function invalidTokenError(problem: string): MeshError {
  return new MeshError(
    'enrolment-refused',
    { problem: `this Pod's service account token is invalid: ${problem}` },
    {
      fix: 'Mount a projected service account token with the audience mindmesh in the Pod, as in deploy/orgs/member.yaml.',
    },
  );
}
