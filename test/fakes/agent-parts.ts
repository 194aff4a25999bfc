import { createDefaultParts } from '../../roles/general/handlers.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { cardOf } from './cards.ts';

/** What agents need besides their stores, as on a node with default settings. */
export function defaultParts(self = cardOf('node')) {
  return { ...createDefaultParts(self), redact: maskSecrets };
}
