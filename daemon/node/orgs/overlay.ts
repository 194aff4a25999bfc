import { PORTS } from '#protocols/names.ts';
import { BORDER_PORT } from '#protocols/orgs/border.ts';
import type { OrgPolicy } from '#roles/ports/orgs/org-policy.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { Headscale } from '../../adapters/mesh/overlay/headscale.ts';
import { Overlay } from '../../adapters/mesh/overlay/overlay.ts';
import { Tailscaled } from '../../adapters/mesh/overlay/tailscaled.ts';
import type { Config } from '../config/config.ts';

export function composeOverlay({ overlay, mesh, border, node }: Config, runtime: Runtime): Overlay {
  const { tailscaled, headscale, apiKey, tags } = overlay;
  const servers = [
    ...(tailscaled === undefined ? [] : [new Tailscaled(tailscaled)]),
    ...(headscale === undefined || apiKey === undefined ? [] : [new Headscale(headscale, () => apiKey.reveal())]),
  ];
  const ports = { port: mesh.port || PORTS.peers, borderPort: border.port || BORDER_PORT };
  return new Overlay({ org: node.org, tags, ...ports }, { servers, runtime });
}

/** Adds the addresses of partners that share the tailnet and for which `orgs.yaml` has none. */
export function withOverlay(policy: Pick<OrgPolicy, 'orgs' | 'onChange'>, overlay: Overlay): typeof policy {
  return {
    orgs: () =>
      policy
        .orgs()
        .map((org) => (org.addresses.length > 0 ? org : { ...org, addresses: overlay.findBorders(org.name) })),
    onChange: (listener) => policy.onChange(listener),
  };
}
