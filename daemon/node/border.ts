import { LentCodes } from '../../roles/border/lent-codes.ts';
import { OfferCounter } from '../../roles/border/offer-counter.ts';
import type { BorrowedGenerals, General } from '../../roles/general/general.ts';
import type { PartnerFacts } from '../../roles/operator/concerns/concern.ts';
import type { Orchestrator } from '../../roles/orchestrator/orchestrator.ts';
import type { Config } from '../config/config.ts';
import { claimsIn } from '../credentials/signatures.ts';
import type { Core } from './core.ts';
import type { Step } from './lifecycle.ts';
import type { OpenBorder } from './open-border.ts';
import { isDecider } from './org-nodes.ts';

/** What an orchestrator has for work with other orgs. */
export interface OtherOrgs {
  /** Generals of other orgs, for this node's own `General`. */
  readonly borrowed: BorrowedGenerals;
  /** Undefined while the policy names no org. */
  partners(): PartnerFacts | undefined;
  /** Where the code is that others share for their tasks. */
  readonly codes: LentCodes;
  readonly undecidedAt: OpenBorder['undecidedAt'];
  step(parts: { readonly orchestrator: Orchestrator; readonly general?: General | undefined }): Step;
}

/**
 * Waits until the policy names an org. Only then the border and the code for it are loaded, and this node offers work
 * of others or does any for them.
 */
export function composeOtherOrgs(config: Config, core: Core): OtherOrgs {
  const { orgPolicy, card, mesh, roster, runtime } = core;
  const members = () => roster.members();
  const within = { self: card.peer, org: card.org, mesh, runtime, members };
  const counter = new OfferCounter(within);
  const codes = new LentCodes({ ...within, mayRun: (peer) => isDecider(core.replica, peer) });
  let work: OpenBorder | undefined;
  core.late.partners = () => work?.partners().flatMap(({ name, connections }) => (connections > 0 ? [name] : []));
  return {
    codes,
    borrowed: {
      handlerOf: (general) => work?.handlerOf(general),
      isDecided: (task) => work?.isDecided(task) ?? true,
    },
    partners: () => work && { states: work.partners(), own: ownEntry(config, core) },
    undecidedAt: (task) => work?.undecidedAt(task),
    step: (parts) => {
      let opening: Promise<void> | undefined;
      const open = async () => {
        const { openBorder } = await import('./open-border.ts');
        work = await openBorder(config, core, { ...parts, counter, codes });
        await work.start();
      };
      const openIfNamed = async () => {
        if (orgPolicy.orgs().length > 0) opening ??= open();
        await opening;
      };
      orgPolicy.onChange(() => {
        // After the start, a port that is in use must not end the node.
        openIfNamed().catch((error: unknown) => runtime.log.error({ error }, 'work with other orgs cannot start'));
      });
      return { name: 'other orgs', start: openIfNamed, stop: () => work?.stop() };
    },
  };
}

/** What partners need of this org in their policy. The network is that of the credential, which is what they check. */
function ownEntry({ mesh }: Config, { card, membership }: Core): PartnerFacts['own'] {
  const claims = membership.member && claimsIn(membership.member.credential.node);
  return { org: claims?.iss ?? card.org, network: claims?.aud ?? mesh.network };
}
