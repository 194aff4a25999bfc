import type { PartnerFacts } from '#operator/health/concerns/concern.ts';
import { RevocationWatch } from '#roles/border/ending/revocation-watch.ts';
import { LentCodes } from '#roles/border/lent-codes.ts';
import { OfferCounter } from '#roles/border/offer-counter.ts';
import type { BorrowedGenerals, General } from '#roles/general/general.ts';
import type { Orchestrator } from '#roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '#roles/orchestrator/routing/routes.ts';
import { readUnverifiedClaims } from '../../adapters/credentials/signatures.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { digestSharedSettings } from '../health/settings.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import type { OpenBorder } from './open-border.ts';
import { isDecider } from './org-nodes.ts';

/** An orchestrator's services for work with partner orgs. */
export interface PartnerServices {
  /** Generals of other orgs, for this node's own `General`. */
  readonly borrowed: BorrowedGenerals;
  /** Undefined while the policy names no org. */
  partners(): PartnerFacts | undefined;
  /** Locates the code that partners share for their tasks. */
  readonly codes: LentCodes;
  step(parts: { readonly orchestrator: Orchestrator; readonly general?: General }): LifecycleStep;
}

/**
 * The border and its modules are loaded only once the policy names an org. Until then this node neither borrows nor
 * lends.
 */
export function composePartnerServices(config: Config, core: Core): PartnerServices {
  const { orgPolicy, card, mesh, roster, runtime } = core;
  const members = () => roster.members();
  const shared = { self: card.peer, org: card.org, mesh, runtime, members };
  const counter = new OfferCounter(shared);
  const codes = new LentCodes({ ...shared, mayRun: (peer) => isDecider(core.replica, peer) });
  let work: OpenBorder | undefined;
  core.late.partners = () => work?.partners().flatMap(({ name, connections }) => (connections > 0 ? [name] : []));
  return {
    codes,
    borrowed: {
      handlerOf: (general) => work?.handlerOf(general),
      isDecided: (task) => work?.isDecided(task) ?? true,
      pauseOf: (general) => work?.pauseOf?.(general),
    },
    partners: () => work && { ...describePartners(work), own: buildOwnEntry(config, core) },
    step: (parts) => {
      let opening: Promise<void> | undefined;
      const open = async () => {
        const { openBorder } = await import('./open-border.ts');
        work = await openBorder(config, core, {
          ...parts,
          counter,
          codes,
          left: (org) => revocations.partnerLeft(org),
        });
        await work.start();
      };
      const openIfConfigured = async () => {
        if (orgPolicy.orgs().length > 0) opening ??= open();
        await opening;
      };
      orgPolicy.onChange(() => {
        // After startup, a port that is in use must not crash the node.
        openIfConfigured().catch((error: unknown) =>
          runtime.log.error(
            { error },
            'cannot open the port for partner orgs; check border.host and border.port, then restart the node',
          ),
        );
      });
      // Needed even without a border: the last partner may have been removed while the node was down.
      const revocations = composeRevocationWatch(config, core, () => work?.releaseRemoved());
      return {
        name: 'other orgs',
        start: async () => {
          await openIfConfigured();
          revocations.start();
        },
        stop: async () => {
          await revocations.stop();
          await work?.stop();
        },
      };
    },
  };
}

function describePartners(work: OpenBorder): Omit<PartnerFacts, 'own'> {
  const states = work.partners();
  return {
    states,
    quotas: new Map(states.map(({ name }) => [name, work.quotasOf(name)])),
    rejections: states.flatMap(({ name }) => work.rejectionsOf(name) ?? []),
  };
}

function composeRevocationWatch(config: Config, core: Core, cancelled: () => void): RevocationWatch {
  const { card, orgPolicy: policy, replica: journal, store, roster, runtime } = core;
  return new RevocationWatch(
    { self: card.peer, routes: mergeRoutes(config.routes, { defaults: false }) },
    {
      policy,
      journal,
      runtime,
      tables: store.tables,
      members: () => roster.members(),
      digest: () => digestSharedSettings(config, policy)?.['orgs.yaml'],
      isReady: () => core.isReady(),
      cancelled,
    },
  );
}

/** This org's entry in its partners' policies. The network is that of the credential, which is what they check. */
function buildOwnEntry({ mesh }: Config, { card, membership }: Core): PartnerFacts['own'] {
  const claims = membership.member && readUnverifiedClaims(membership.member.credential.node);
  return { org: claims?.iss ?? card.org, network: claims?.aud ?? mesh.network };
}
