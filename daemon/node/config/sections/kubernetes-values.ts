import * as z from 'zod';
import { TYPE_HINTS } from '#protocols/settings/type-hints.ts';

/** Kubernetes quantities: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */
function quantity(pattern: RegExp, problem: string) {
  return z
    .preprocess((value) => (typeof value === 'number' ? String(value) : value), z.string().regex(pattern, problem))
    .register(TYPE_HINTS, { takes: 'amount' });
}

/** Rejects likely typos: `500m` of memory would be half a byte, and `4` four bytes. */
export const memory = quantity(
  /^(0|\d{7,}|\d{10,}m|\d+(\.\d+)?(k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei))$/,
  'is not an amount like 512Mi or 4Gi',
);
export const cores = quantity(/^\d+(\.\d+)?m?$/, 'is not a number of cores like 2, 0.5 or 500m');

export const namespaceName = z.string().regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, 'is not a valid namespace name');
export const secretName = z.string().regex(/^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/, 'is not a valid Secret name');
