import { errorMessage } from '#protocols/errors.ts';
import { AppliedGenerals } from '#roles/general/offers/applied-generals.ts';
import { announceCard } from './announce-card.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import { isGeneralPermitted } from './orgs/org-nodes.ts';

/** Undefined for a node that has not opted in. */
export function composeAppliedGenerals(
  config: Config,
  core: Core,
  localNames: ReadonlySet<string>,
  onOffersChanged: () => void,
): AppliedGenerals | undefined {
  if (config.definitions.from.length === 0) return undefined;
  const { card, replica: journal, store, runtime } = core;
  const applied = new AppliedGenerals(card, {
    journal,
    tables: store.tables,
    runtime,
    sets: core.definitions,
    localNames,
    isPermitted: (general) => isGeneralPermitted(core, general),
    onCardChange: () => {
      onOffersChanged();
      announceCard(core).catch((error: unknown) =>
        runtime.log.warn({ problem: errorMessage(error) }, 'cannot record the generals that this node offers'),
      );
    },
  });
  // Cards carry the node's credential, and the requirement to have one.
  journal.onCommit((entries) => {
    if (entries.some(({ decoded }) => decoded.ok && decoded.record.type === 'card')) applied.refresh();
  });
  return applied;
}
