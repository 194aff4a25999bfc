import * as z from 'zod';
import { SeveritySchema } from '../events/event.ts';
import { EventIdSchema, IdSchema } from '../ids.ts';
import { AlertEndingSchema } from '../records/alert-ending.ts';
import { ResultSchema } from '../work/result.ts';
import { THREAD_COMMANDS } from '../work/thread-command.ts';
import { AskResultSchema } from './ask.ts';
import { CostSchema } from './cost.ts';
import type { Endpoints } from './endpoint.ts';
import { pageFields } from './page.ts';
import { TimelineEntrySchema } from './timeline.ts';

export const INCIDENT_VIEW_LIMITS = { alerts: 500, questions: 30 } as const;

const names = z.array(z.string());
const AlertPlaceSchema = z.object({ clusters: names, namespaces: names, workloads: names, pods: names, hosts: names });
export type AlertPlace = z.infer<typeof AlertPlaceSchema>;

/** `unreported`: the reminders have stopped, as after a silence. */
const AlertStateSchema = z.enum(['firing', 'unreported', 'resolved']);
export type AlertState = z.infer<typeof AlertStateSchema>;

const DiagnosisLineSchema = z.object({
  /** Says how far it can be trusted. */
  label: z.string(),
  /** Its first sentence. */
  cause: z.string(),
  at: z.int(),
  /** The alerts that it is about. Absent: all. */
  about: z.string().optional(),
});
export type DiagnosisLine = z.infer<typeof DiagnosisLineSchema>;

const IncidentLineSchema = z.object({
  /** Its first notification. */
  id: EventIdSchema,
  /** The name of its most severe alert, and whether there are other names. */
  title: z.string(),
  /** This and `place` are those of the alerts that fire, or of all when they have ended. */
  severity: SeveritySchema,
  place: AlertPlaceSchema,
  /** `firing` while one of its alerts is. */
  state: AlertStateSchema,
  startedAt: z.int(),
  /** Absent until all its alerts have ended. */
  endedAt: z.int().optional(),
  /** Numbers of its alerts. One that flaps counts once. */
  firing: z.int(),
  total: z.int(),
  /** What its most severe alert says. Plain text, which may be empty. */
  symptom: z.string(),
  /** The newest. */
  diagnosis: DiagnosisLineSchema.optional(),
  /** What the investigation waits for, or why there is none. */
  progress: z.string().optional(),
});
export type IncidentLine = z.infer<typeof IncidentLineSchema>;

export const IncidentViewSchema = IncidentLineSchema.extend({
  /** The notification of its most urgent alert, which commands and follow-ups name. */
  eventId: EventIdSchema,
  /** Firing ones first, then the most severe. */
  alerts: z.array(
    z.object({
      subject: IdSchema,
      name: z.string(),
      severity: SeveritySchema,
      place: z.string(),
      /** The start of what it says. Plain text, which may be empty. */
      symptom: z.string(),
      startedAt: z.int(),
      /** Absent until its end is reported. */
      endedAt: z.int().optional(),
      state: AlertStateSchema,
    }),
  ),
  /** Number of further alerts. */
  omitted: z.int(),
  diagnosis: DiagnosisLineSchema.extend({ result: ResultSchema }).optional(),
  /** Those of alerts that the newest diagnosis is not about, the newest first. */
  otherDiagnoses: z.array(DiagnosisLineSchema),
  /** The verdict that names the suspect, or else that of the newest diagnosis. */
  change: ResultSchema.shape.change,
  /** Markdown. Those of the diagnosis, or else what a person can do without one. Empty after the end. */
  nextSteps: z.array(z.string()),
  ending: AlertEndingSchema.optional(),
  /** Those that apply now. */
  commands: z.array(z.enum(THREAD_COMMANDS)),
  /** The latest follow-ups and commands, oldest first. `explain` shows their answers. */
  questions: z.array(EventIdSchema),
  links: z.array(z.object({ name: z.string(), url: z.string() })),
  /** Its notifications, investigations, follow-ups and commands, oldest first. */
  timeline: z.array(TimelineEntrySchema),
  /** Number of older events that the timeline omits. Their cost is included. */
  omittedEvents: z.int(),
  cost: CostSchema,
});
export type IncidentView = z.infer<typeof IncidentViewSchema>;

const IncidentsQuerySchema = z.object({
  all: z.stringbool().optional().describe('Also list the incidents that have ended.'),
  ...pageFields(50),
});
export type IncidentsQuery = z.output<typeof IncidentsQuerySchema>;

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

/** A command resolves once it is recorded, and `explain` shows its outcome. @throws MeshError `command-refused` */
export const INCIDENT_ENDPOINTS = {
  incidents: {
    method: 'GET',
    path: '/v1/incidents',
    summary: 'Incidents: those that fire, the most severe first, then unreported ones, then those that ended last',
    access: 'viewer',
    request: IncidentsQuerySchema,
    response: z.array(IncidentLineSchema),
    paged: true,
  },
  /** @throws MeshError `not-found` */
  incident: {
    method: 'GET',
    path: '/v1/incidents/show',
    summary: 'One incident: its alerts, diagnosis, ending, timeline and cost',
    access: 'viewer',
    request: z.object({
      id: z.string().min(1).max(200).describe('Id of any event of the incident, or a unique prefix or suffix of it.'),
    }),
    response: IncidentViewSchema,
  },
  revert: { ...COMMAND, path: '/v1/incidents/revert', summary: 'Propose the revert of an incident’s suspect change' },
  issue: { ...COMMAND, path: '/v1/incidents/issue', summary: 'Open an issue with an incident’s diagnosis' },
  investigate: { ...COMMAND, path: '/v1/incidents/investigate', summary: 'Investigate an alert again' },
} as const satisfies Endpoints;
