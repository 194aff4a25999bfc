import type { HostPort } from '../addresses.ts';
import { createNetworks } from '../networks.ts';

/** A machine of a tailnet. The control server's data is only a hint for dialling, and grants no access. */
export interface Machine {
  readonly addresses: readonly string[];
  /** With the prefix `tag:`. */
  readonly tags: readonly string[];
  /** Absent if it is not known. */
  readonly way?: OverlayPath;
}

/** How packets travel to a machine: straight to it, or through a relay, named by its region or address. */
export interface OverlayPath {
  readonly way: 'direct' | 'relay';
  readonly relay?: string;
}

/** Other addresses from a control server are never dialled: they could lead into other networks of this machine. */
const OVERLAY_NETWORKS = createNetworks(['100.64.0.0/10', 'fd7a:115c:a1e0::/48']);

export function isOnOverlay(address: string): boolean {
  return OVERLAY_NETWORKS.contain(address);
}

export const ORG_TAG_PREFIX = 'tag:org-';

export interface MachineFilter {
  /** A machine has to have one of these tags. */
  readonly tags: readonly string[];
  readonly org: string;
  /** Whether machines without a tag of an org count as well. */
  readonly isOwn: boolean;
  readonly port: number;
}

/** Returns one address of each machine that should run a node of the org. */
export function selectNodeAddresses(
  machines: readonly Machine[],
  { tags, org, isOwn, port }: MachineFilter,
): readonly HostPort[] {
  const isOfOrg = (machine: Machine) =>
    machine.tags.includes(`${ORG_TAG_PREFIX}${org}`) ||
    (isOwn && !machine.tags.some((tag) => tag.startsWith(ORG_TAG_PREFIX)));
  return machines
    .filter((machine) => machine.tags.some((tag) => tags.includes(tag)) && isOfOrg(machine))
    .flatMap(({ addresses }) => addresses.find((address) => isOnOverlay(address)) ?? [])
    .map((host) => ({ host, port }));
}
