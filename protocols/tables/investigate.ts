import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';
import { AlertDecisionSchema } from '../records/alert-decision.ts';
import { KeptEndingSchema } from '../records/alert-ending.ts';
import { at, positionFields } from './fields.ts';

export const INVESTIGATE_ROWS = {
  /** Event id of an alert → its incident, and whether it is investigated. */
  alert_decisions: AlertDecisionSchema.extend({ ...positionFields, at, eventId: EventIdSchema, subject: z.string() }),
  /** (first event id of an incident, event id) → nothing. */
  incident_events: z.literal(true),
  /** (hash of an alert, its start) → how it ended, and the time of the newest record that holds this. */
  alert_endings: z.object({ ending: KeptEndingSchema, at }),
} as const;
