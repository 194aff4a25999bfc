import * as z from 'zod';
import { SERIOUS_PLACES } from '../display/statuses.ts';
import { IdSchema } from '../ids.ts';
import { ReviewStateSchema } from '../work/review-state.ts';
import type { Endpoints } from './endpoint.ts';
import { DismissedFindingSchema, HeadOverrideSchema } from './results.ts';

/** Connected repositories. Times are wall-clock milliseconds. */

const RepositoryPollSchema = z.object({
  /** Name of the aggregator. Of several, the one whose polls work best. */
  node: z.string(),
  /**
   * starting: no poll has completed since the node started. failed: a concern of `status` has the cause and the fix.
   * offline: the aggregator is not live. unreported: it polls more than it can report.
   */
  state: z.enum(['ok', 'unreported', 'starting', 'failed', 'offline']),
  /** End of the last complete poll. */
  at: z.int().optional(),
});
export type RepositoryPoll = z.infer<typeof RepositoryPollSchema>;

const RepositoryLineSchema = z.object({
  /** Its current name. */
  name: z.string(),
  /** Absent if no aggregator polls it. */
  poll: RepositoryPollSchema.optional(),
  webhookAt: z.int().optional(),
  /** Arrival of its newest event, by poll or webhook. */
  eventAt: z.int().optional(),
  /** Open pull requests by the state of their review. */
  pulls: z.partialRecord(ReviewStateSchema.shape.state, z.int()),
  /** How many of the pending ones wait for a node that is offline. Absent: none. */
  waitingForOfflineNode: z.int().optional(),
  /** Open high and critical findings, by the status of their pull requests. Absent: none, or not requested. */
  serious: z.partialRecord(z.enum(SERIOUS_PLACES.map(([status]) => status)), z.int()).optional(),
  /** Open pull requests whose expired reviews had serious findings, which `serious` may omit. Absent: none, or not requested. */
  unknown: z.int().optional(),
  /** High and critical findings that were dismissed and merged. Absent: none, or not requested. */
  dismissed: z.array(DismissedFindingSchema.extend({ subject: IdSchema })).optional(),
  /** Pull requests that were merged at an overridden commit, newest first. `isUnread`: it has no complete review. */
  overridden: z
    .array(HeadOverrideSchema.extend({ subject: IdSchema, isUnread: z.literal(true).optional() }))
    .optional(),
});
export type RepositoryLine = z.infer<typeof RepositoryLineSchema>;

const RepositoriesViewSchema = z.object({
  /** By name. */
  repositories: z.array(RepositoryLineSchema),
  /** Number of further polled repositories, which have no event yet and whose aggregator does not report their names. */
  unnamed: z.int(),
  /** There are more pull requests than were counted. */
  cut: z.boolean(),
});
export type RepositoriesView = z.infer<typeof RepositoriesViewSchema>;

const RepositoriesQuerySchema = z.object({
  findings: z.stringbool().optional().describe('Also count serious findings, which reads all retained reviews.'),
});

const NamesViewSchema = z.object({
  /** The hosts with which all repository names start. Empty if the mesh uses GitHub, whose names have none. */
  hosts: z.array(z.string()),
  /** The mesh's name for the repository of the request. */
  repository: z.string().optional(),
});
export type NamesView = z.infer<typeof NamesViewSchema>;

export const REPOSITORY_ENDPOINTS = {
  /** @throws MeshError `repository-ambiguous` */
  names: {
    method: 'GET',
    path: '/v1/repositories/names',
    summary: 'The hosts in repository names, and the full name of a repository',
    access: 'viewer',
    request: z.object({ repository: z.string().min(1).max(2_048).optional().describe('A short name or a URL.') }),
    response: NamesViewSchema,
  },
  repositories: {
    method: 'GET',
    path: '/v1/repositories',
    summary: 'Connected repositories: last poll and webhook, and open pull requests by state',
    access: 'viewer',
    request: RepositoriesQuerySchema,
    response: RepositoriesViewSchema,
    answerMs: 120_000,
  },
} as const satisfies Endpoints;
