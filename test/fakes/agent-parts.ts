import { createDefaultParts, type HandlerParts } from '../../agents/handlers.ts';
import { skipRedundantReviews } from '../../agents/review/routing/redundant-review.ts';
import { createSetHandlers } from '../../agents/set-handlers.ts';
import { createServiceSkipCheck } from '../../agents/skips-service.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import type { GeneralParts } from '../../roles/general/general.ts';
import type { AgentHandler } from '../../roles/general/workflow/runner.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { cardOf } from './cards.ts';

/** What agents need besides their stores, as on a node with default settings. */
export function defaultParts(self = cardOf('node')) {
  return { ...createDefaultParts(self), redact: maskSecrets, reviewDefaults: NO_REVIEW_DEFAULTS };
}

/** Gives the general role one `handler` for all tasks, or else those of a node. */
export function withHandlers({ handler, ...parts }: GeneralParts & HandlerParts & { handler?: AgentHandler }) {
  const redundancy = skipRedundantReviews(parts.self.generals, parts);
  const skipsService = createServiceSkipCheck(parts);
  return { ...parts, redundancy, skipsService, handlerOf: handler ? () => handler : createSetHandlers(parts) };
}
