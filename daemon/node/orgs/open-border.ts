import { loadShareableChange } from '#agents/repository/diff/shareable-change.ts';
import { type BorderNode, createBorder } from '../../adapters/mesh/border/border.ts';
import { loadIdentity } from '../../adapters/mesh/identity.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { grantRepositoryRead } from '../runs/git-tokens.ts';
import { composeOrgWork, type OrgWork, type OrgWorkParts } from './org-work.ts';
import { withOverlay } from './overlay.ts';

export type OpenBorder = OrgWork & Pick<BorderNode, 'partners' | 'releaseRemoved'>;

/** Builds this node's border and the cross-org work that uses it. */
export async function openBorder(
  config: Config,
  core: Core,
  parts: Pick<OrgWorkParts, 'orchestrator' | 'general' | 'counter' | 'codes'>,
): Promise<OpenBorder> {
  const { host, port, announce, networks } = config.border;
  const { mesh, node } = config;
  const { orgPolicy: policy, membership, runtime, metrics: meter } = core;
  const { credentials } = membership;
  const { privateKey } = await loadIdentity(node.keyFile);
  const border = createBorder(
    { listen: { host, port }, announce, networks: networks ?? mesh.networks },
    { privateKey, credentials, policy: withOverlay(policy, core.overlay), runtime, meter },
  );
  meter.gauge('mindmesh_border_connections', () =>
    [...border.connections()].map(([org, value]) => ({ labels: { org }, value })),
  );
  const work = composeOrgWork(core, {
    ...parts,
    policy,
    credentials,
    border,
    repository: (name) => grantRepositoryRead(name, core.platform),
    loadChange: (event, signal) =>
      loadShareableChange(
        event,
        { forge: core.platform.client?.forge, reviewDefaults: core.reviewDefaults.current },
        signal,
      ),
  });
  return { ...work, partners: () => border.partners(), releaseRemoved: () => border.releaseRemoved() };
}
