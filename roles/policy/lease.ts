import type { PeerId } from '#protocols/ids.ts';
import { LEASE_MS } from '#protocols/work/dispatch.ts';

/** Who works on something, and until when without another heartbeat. Times are monotonic milliseconds of this node. */
export interface Lease {
  readonly holder: PeerId;
  readonly until: number;
}

export function grantLease(holder: PeerId, now: number): Lease {
  return { holder, until: now + LEASE_MS };
}

/** A heartbeat from another holder renews nothing. */
export function renewLease(lease: Lease, from: PeerId, now: number): Lease {
  return from === lease.holder ? grantLease(from, now) : lease;
}

export function isLeaseExpired(lease: Lease, now: number): boolean {
  return now >= lease.until;
}
