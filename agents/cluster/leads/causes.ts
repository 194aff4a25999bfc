import type { Address } from '../addresses.ts';
import { FAILED_LOOKUP, mentions } from './calls.ts';

/** What the errors of a workload say about where to look. */

interface Failing {
  readonly errors: readonly string[];
  readonly addresses: readonly Address[];
}

export const DNS_NAMESPACE = 'kube-system';
/** Every distribution gives the Service of its DNS this name, whichever program serves it. */
export const DNS_SERVICE = 'kube-dns';

/** Whether it fails to look up a name, and not because no Service has that name. */
export function needsDns({ errors, addresses }: Failing): boolean {
  const failed = errors.filter((line) => FAILED_LOOKUP.test(line));
  return (
    failed.length > 0 && !addresses.some(({ problem, host }) => problem === 'no-service' && mentions(failed, host))
  );
}

export function isRefusedByApi({ errors }: Failing): boolean {
  return errors.some((line) => line.includes('system:serviceaccount:'));
}
