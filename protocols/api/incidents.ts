import * as z from 'zod';
import { AskResultSchema } from './ask.ts';
import type { Endpoints } from './endpoint.ts';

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
