import { loadShareableChange } from '#agents/repository/diff/shareable-change.ts';
import { linkPartnerRemarks } from '#agents/review/remarks/partner-remarks.ts';
import { requireNothingHidden } from '#agents/runs/hidden-files.ts';
import { type BorderNode, type BorderParts, createBorder } from '../../adapters/mesh/border/border.ts';
import { loadIdentity } from '../../adapters/mesh/identity.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { grantRepositoryRead } from '../runs/git-tokens.ts';
import { composeOrgWork, type OrgWork, type OrgWorkParts } from './org-work.ts';
import { withOverlay } from './overlay.ts';

export type OpenBorder = OrgWork & Pick<BorderNode, 'partners' | 'releaseRemoved'>;

const CODE_CHECK_TIMEOUT_MS = 60_000;

/** Builds this node's border and the cross-org work that uses it. */
export async function openBorder(
  config: Config,
  core: Core,
  { left, ...parts }: Pick<OrgWorkParts, 'orchestrator' | 'general' | 'counter' | 'codes'> & Pick<BorderParts, 'left'>,
): Promise<OpenBorder> {
  const { host, port, announce, networks } = config.border;
  const { mesh, node } = config;
  const { orgPolicy: policy, membership, runtime, metrics: meter } = core;
  const { credentials } = membership;
  const { privateKey } = await loadIdentity(node.keyFile);
  const border = createBorder(
    { listen: { host, port }, announce, networks: networks ?? mesh.networks },
    { privateKey, credentials, policy: withOverlay(policy, core.overlay), runtime, meter, left },
  );
  meter.gauge('mindmesh_border_connections', () =>
    [...border.connections()].map(([org, value]) => ({ labels: { org }, value })),
  );
  const settings = () => ({ forge: core.platform.client?.forge, reviewDefaults: core.orgSettings.reviewDefaults });
  const work = composeOrgWork(core, {
    ...parts,
    policy,
    credentials,
    border,
    repository: async (repository) => {
      await requireNothingHidden({ ...settings(), repository, signal: AbortSignal.timeout(CODE_CHECK_TIMEOUT_MS) }, []);
      return grantRepositoryRead(repository, core.platform);
    },
    loadChange: (event, signal) => loadShareableChange(event, settings(), signal),
    linkRemarks: async (review) => {
      const threads = await core.platform.client?.loadThreads();
      const { replica: journal, store, redact } = core;
      return linkPartnerRemarks(review, { ...settings(), journal, tables: store.tables, threads, redact });
    },
  });
  return { ...work, partners: () => border.partners(), releaseRemoved: () => border.releaseRemoved() };
}
