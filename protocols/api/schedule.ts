import * as z from 'zod';
import { TEXT_LIMITS } from '../events/event-constants.ts';
import { EventIdSchema, IdSchema } from '../ids.ts';
import { RunCheckSchema } from '../work/run-check.ts';
import type { Endpoints } from './endpoint.ts';

/** A free-text task for a coding agent of this or another org. */
const ScheduleRequestSchema = z.object({
  /** The org whose cluster does the work. */
  org: z.string().min(1).max(100),
  /** What to do. The first line is the title. */
  task: z.string().trim().min(1).max(TEXT_LIMITS.body),
  /** Its name in the mesh, or its URL. Default: the known repository that the task names, or the only one. */
  repository: z.string().max(400).optional(),
  /** Matched by the rules that decide whether a task may be sent to another org. */
  labels: z.array(z.string().max(100)).max(20).optional(),
  /** Name of the person, for the record. */
  by: z.string().min(1).max(100).optional(),
});
export type ScheduleRequest = z.output<typeof ScheduleRequestSchema>;

const ScheduleResultSchema = z.object({
  /** The event of the task; `explain` shows its progress. */
  eventId: EventIdSchema,
  status: z.literal('scheduled'),
  org: z.string(),
  repository: IdSchema,
  /** The general that the task goes to, and where. Absent while none can take it. */
  agent: z.string().optional(),
  cluster: z.string().optional(),
  /** Why no general has it yet. */
  waitsFor: z.string().optional(),
  /** What could not be checked, and what the task will not do. */
  warning: z.string().optional(),
});
export type ScheduleResult = z.infer<typeof ScheduleResultSchema>;

const ScheduleTargetSchema = ScheduleRequestSchema.pick({ org: true, repository: true }).required();
export type ScheduleTarget = z.output<typeof ScheduleTargetSchema>;

export const SCHEDULE_ENDPOINTS = {
  /** Records nothing. @throws MeshError `not-found` for an unknown org or repository */
  checkSchedule: {
    method: 'GET',
    path: '/v1/schedule/check',
    summary: 'Check whether a task for a repository would be accepted, and become a pull request',
    access: 'operator',
    request: ScheduleTargetSchema,
    response: RunCheckSchema,
  },
  /**
   * Resolves once the task is recorded, after waiting briefly for its distribution.
   * @throws MeshError `not-found` for an unknown org or repository, `job-refused` for a task that would fail
   */
  schedule: {
    method: 'POST',
    path: '/v1/schedule',
    status: 202,
    summary: 'Schedule a task for a coding agent of an org',
    access: 'operator',
    speaker: 'by',
    request: ScheduleRequestSchema,
    response: ScheduleResultSchema,
  },
} as const satisfies Endpoints;
