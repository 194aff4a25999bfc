import { MeshError } from '#protocols/errors.ts';
import { KINDS } from '#protocols/events/event-constants.ts';
import { buildEvent } from './github/normalize.ts';
import { getString } from './json.ts';
import type { Normalizer } from './normalizer.ts';

/**
 * Reads parts of a GitHub payload whose `event_type` names one of our kinds. GitLens itself sends nothing: scripts and
 * gateways send this form.
 */
export const normalizeGitlens: Normalizer = (_name, id, payload, options) => {
  const eventType = getString(payload, 'event_type');
  const kind = KINDS.find((known) => known === eventType && known !== 'question');
  if (kind === undefined)
    throw new MeshError('payload-invalid', { event: 'gitlens', problem: 'event_type is not a known event kind' });
  const event = buildEvent({ event: '', id, payload, kind, type: `com.gitlens.${kind}` }, options);
  // GitHub does not vouch for the association. Otherwise anyone with this secret could give approvals that only members
  // may give.
  return { status: 'event', event: { ...event, authorassociation: 'UNKNOWN' } };
};
