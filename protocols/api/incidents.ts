import * as z from 'zod';
import { SeveritySchema } from '../events/event.ts';
import { EventIdSchema } from '../ids.ts';
import { AlertEndingSchema } from '../records/alert-ending.ts';
import { ResultSchema } from '../work/result.ts';
import { THREAD_COMMANDS } from '../work/thread-command.ts';
import { AskResultSchema } from './ask.ts';
import type { Endpoints } from './endpoint.ts';

export const INCIDENT_VIEW_LIMITS = { alerts: 100, questions: 30 } as const;

const names = z.array(z.string());
const AlertPlaceSchema = z.object({ clusters: names, namespaces: names, workloads: names, pods: names, hosts: names });
export type AlertPlace = z.infer<typeof AlertPlaceSchema>;

export const IncidentViewSchema = z.object({
  /** The notification that commands and follow-ups name. */
  eventId: EventIdSchema,
  /** Of the alerts that share this diagnosis: those that fire, or all when they have ended. */
  place: AlertPlaceSchema,
  /** Firing ones first. */
  alerts: z.array(
    z.object({
      subject: z.string(),
      name: z.string(),
      severity: SeveritySchema,
      place: z.string(),
      startedAt: z.int(),
      /** Absent until its end is reported. */
      endedAt: z.int().optional(),
      /** `unreported`: its reminders have stopped, as after a silence. */
      state: z.enum(['firing', 'unreported', 'resolved']),
    }),
  ),
  /** Number of further alerts. */
  omitted: z.int(),
  /** `cause` is the first sentence of the result, and `label` says how far it can be trusted. */
  diagnosis: z.object({ label: z.string(), cause: z.string(), result: ResultSchema }).optional(),
  /** What the investigation waits for, or why there is none. */
  progress: z.string().optional(),
  ending: AlertEndingSchema.optional(),
  /** Those that apply now. */
  commands: z.array(z.enum(THREAD_COMMANDS)),
  /** The latest follow-ups and commands, oldest first. `explain` shows their answers. */
  questions: z.array(EventIdSchema),
});
export type IncidentView = z.infer<typeof IncidentViewSchema>;

const IncidentRequestSchema = z.strictObject({
  id: z.string().min(1).max(200).describe('Id of an alert of the incident, or a unique prefix or suffix of it.'),
  /** Name of the person, for the record. */
  by: z.string().min(1).max(100).optional(),
});
export type IncidentRequest = z.output<typeof IncidentRequestSchema>;

const COMMAND = {
  method: 'POST',
  status: 202,
  access: 'operator',
  speaker: 'by',
  request: IncidentRequestSchema,
  response: AskResultSchema,
} as const;

/** Each resolves once the command is recorded, and `explain` shows its outcome. @throws MeshError `command-refused` */
export const INCIDENT_ENDPOINTS = {
  revert: { ...COMMAND, path: '/v1/incidents/revert', summary: 'Propose the revert of an incident’s suspect change' },
  issue: { ...COMMAND, path: '/v1/incidents/issue', summary: 'Open an issue with an incident’s diagnosis' },
  investigate: { ...COMMAND, path: '/v1/incidents/investigate', summary: 'Investigate an alert again' },
} as const satisfies Endpoints;
