import * as z from 'zod';

/** https://kubernetes.io/docs/reference/kubernetes-api/cluster-resources/lease-v1/ */
export const LeaseSchema = z.object({
  metadata: z.object({ resourceVersion: z.string() }),
  spec: z
    .object({
      holderIdentity: z.string().default(''),
      leaseDurationSeconds: z.int().default(0),
      leaseTransitions: z.int().default(0),
      acquireTime: z.string().optional(),
    })
    .prefault({}),
});
export type LeaseObject = z.infer<typeof LeaseSchema>;

export interface Claimant {
  readonly self: string;
  readonly leaseMs: number;
  /** How long this node has seen the lease unchanged, in milliseconds. */
  readonly unchangedMs: number;
  /** Wall clock, in milliseconds; informational only. */
  readonly now: number;
}

/** Returns the fields to write to acquire or renew the lease, or undefined while another node holds it. */
export function buildLeaseClaim(lease: LeaseObject | undefined, { self, leaseMs, unchangedMs, now }: Claimant) {
  const { holderIdentity = '', leaseDurationSeconds = 0, leaseTransitions = 0, acquireTime } = lease?.spec ?? {};
  const isOwn = holderIdentity === self;
  if (!isOwn && holderIdentity !== '' && unchangedMs < leaseDurationSeconds * 1_000) return undefined;
  const renewTime = toMicroTime(now);
  return {
    holderIdentity: self,
    leaseDurationSeconds: Math.ceil(leaseMs / 1_000),
    leaseTransitions: leaseTransitions + (isOwn || lease === undefined ? 0 : 1),
    acquireTime: (isOwn && acquireTime) || renewTime,
    renewTime,
  };
}

/** Kubernetes requires six fractional digits in these times. */
function toMicroTime(ms: number): string {
  return new Date(ms).toISOString().replace('Z', '000Z');
}
