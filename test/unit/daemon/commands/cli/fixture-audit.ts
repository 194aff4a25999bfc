import type { VerifyView } from '../../../../../protocols/api/audit.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { BUILDERS, EVENT, NOW, REVIEWERS } from './fixture-views.ts';

const OWN = { org: 'acme', peer: REVIEWERS, name: 'reviewers' };
const OTHER = { org: 'globex', peer: BUILDERS };
const TASK = { eventId: EVENT, slot: buildSlotId('security-general-at-globex') };

export const VERIFIED: VerifyView = {
  holds: false,
  events: 1,
  parts: [
    { what: 'event', eventId: EVENT, signer: OWN, state: 'dropped' },
    { what: 'distribution', eventId: EVENT, at: NOW - 9_000, signer: OWN, state: 'verified' },
    { what: 'done', ...TASK, at: NOW, signer: OWN, state: 'verified' },
    { what: 'answer', ...TASK, at: NOW, signer: OTHER, state: 'failed', reason: 'the org globex is not known here' },
  ],
};

export const VERIFIED_RANGE: VerifyView = {
  holds: true,
  events: 97,
  since: NOW - 86_400_000,
  parts: [
    { what: 'records', count: 412, signer: OWN, state: 'verified' },
    { what: 'answer', count: 3, signer: OTHER, state: 'verified' },
  ],
};
