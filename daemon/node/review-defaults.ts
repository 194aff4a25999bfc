import { isDeepStrictEqual } from 'node:util';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';
import { announceCard } from './announce-card.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';

/** Announces the defaults for all repositories on an orchestrator, and loads those of the others. */
export function createReviewDefaultsStep(config: Config, core: Core): LifecycleStep {
  const { card, definitions, runtime } = core;
  const announce = async () => {
    const { stamp, definitions: applied } = definitions.current() ?? {};
    const layers: ReviewLayer[] = [
      { source: `the configuration of the node ${card.name}`, values: config.reviews },
      ...(stamp === undefined
        ? []
        : [{ source: `definitions ${formatSetStamp(stamp)}`, version: stamp.version, values: applied?.reviews ?? {} }]),
    ].filter(({ values }) => card.roles.includes('orchestrator') && Object.keys(values).length > 0);
    if (isDeepStrictEqual(layers, card.reviewDefaults ?? [])) return;
    card.reviewDefaults = layers;
    await announceCard(core);
  };
  let unsubscribe: (() => void) | undefined;
  return {
    name: 'review defaults',
    start: async () => {
      await announce();
      await core.reviewDefaults.load();
      unsubscribe = definitions.onChange(() => {
        announce().catch((error: unknown) =>
          runtime.log.warn({ problem: errorMessage(error) }, 'cannot record the defaults for reviews'),
        );
      });
    },
    stop: () => unsubscribe?.(),
  };
}
