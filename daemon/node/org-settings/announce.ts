import { isDeepStrictEqual } from 'node:util';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import { announceCard } from '../announce-card.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { type OrgCardFields, selectAnnounced } from './org-settings.ts';
import { hasUnappliedFiles } from './unapplied.ts';

/** Changes what this node announces. Only orchestrators announce anything. */
export async function announce(changes: OrgCardFields, core: Core): Promise<void> {
  const before = selectAnnounced(core.card);
  const after = selectAnnounced(core.card.roles.includes('orchestrator') ? { ...before, ...changes } : {});
  if (isDeepStrictEqual(before, after)) return;
  Object.assign(core.card, after);
  await announceCard(core);
}

/** Announces this node's settings if it is an orchestrator, and starts to follow those of the others (T16). */
export function createOrgSettingsStep(config: Config, core: Core): LifecycleStep {
  const { definitions, orgSettings, runtime } = core;
  const subscriptions: (() => void)[] = [];
  const warn = (error: unknown) => runtime.log.warn({ problem: errorMessage(error) }, 'cannot record the card');
  const start = async () => {
    const { ownValues } = orgSettings;
    const settings = Object.keys(ownValues).length > 0 ? ownValues : undefined;
    const unapplied = hasUnappliedFiles(config.definitions.dir, definitions) ? {} : undefined;
    await announce({ settings, unapplied, reviewDefaults: listReviewLayers(config, core) }, core);
    await orgSettings.start();
    const announceReviews = () => announce({ reviewDefaults: listReviewLayers(config, core) }, core).catch(warn);
    subscriptions.push(definitions.onChange(announceReviews));
    // After the card of a general, orchestrators retry the tasks that wait for a budget, which may be higher now.
    if (core.card.roles.includes('general'))
      subscriptions.push(orgSettings.onChange(() => announceCard(core).catch(warn)));
  };
  const stop = () => {
    for (const unsubscribe of subscriptions) unsubscribe();
  };
  return { name: 'org settings', start, stop };
}

function listReviewLayers({ reviews }: Config, { card, definitions }: Core): ReviewLayer[] | undefined {
  const { stamp, definitions: applied } = definitions.current() ?? {};
  const layers = [
    { source: `the configuration of the node ${card.name}`, values: reviews },
    ...(stamp === undefined
      ? []
      : [{ source: `definitions ${formatSetStamp(stamp)}`, version: stamp.version, values: applied?.reviews ?? {} }]),
  ].filter(({ values }) => Object.keys(values).length > 0);
  return layers.length > 0 ? layers : undefined;
}
