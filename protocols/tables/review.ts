import * as z from 'zod';
import { DefinedReviewerSchema, DefinedReviewSchema } from '../definitions/defined-review.ts';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { LessonRecordSchema, LessonSchema } from '../records/lesson-record.ts';
import { OutcomeCountsSchema, RemarkOutcomesSchema } from '../records/outcome-records.ts';
import { OverrideFieldsSchema } from '../records/override-record.ts';
import { OtherFilesSchema } from '../work/result.ts';
import { NarrowedSchema, OpenRequestSchema } from '../work/review-team.ts';
import { WaitingFileSchema } from '../work/waiting-files.ts';
import { at, count, positionFields } from './fields.ts';

export const REVIEW_ROWS = {
  /** Subject of a pull request → which generals each event asked to review which head. By event id. */
  reviews: z.record(
    EventIdSchema,
    z.object({ at, number: count, base: z.string(), head: z.string(), generals: z.array(z.string()) }),
  ),
  /** Subject of a pull request → its head according to the newest events. */
  pull_heads: z.object({
    at,
    /** Several if events of the same moment name different heads. `before`: the previous head. */
    heads: z.array(
      z.object({ base: z.string(), head: z.string(), before: z.string().optional(), eventId: EventIdSchema }),
    ),
  }),
  /** Subject of a pull request → its description in the newest event about it (W12). */
  pulls: z.object({
    /** By the forge's clock. `at` is when the event arrived. */
    time: at,
    at,
    eventId: EventIdSchema,
    isOpen: z.boolean(),
    isMerged: z.boolean(),
    isDraft: z.boolean(),
    base: z.string(),
    head: z.string(),
  }),
  /** Subject of a pull request → nothing, while that description says that it is open. */
  open_pulls: z.literal(true),
  /** (repository, head, number, base) → events that asked for its review, and the generals that must review it. */
  pull_commits: z.object({
    at,
    /** Event id → time of its newest record here. */
    requests: z.record(EventIdSchema, at),
    /** Whether one of them went to all reviewers. A submitted review goes only to some. */
    isForAll: z.boolean(),
    /** Absent until one of them is routed. */
    generals: z.array(z.string()).optional(),
    /** A person has requested its review, so the repository's settings do not skip it. */
    isRequested: z.literal(true).optional(),
    /** From the latest decision that found no reviewer. */
    unrouted: z.object({ at, routes: z.string().optional(), labels: z.string() }).optional(),
    /** The Markdown reviewers that any decision chose. */
    defined: z.array(DefinedReviewerSchema).optional(),
    /** From the latest decision that has one. */
    definedReview: DefinedReviewSchema.extend({ at, definitions: SetStampSchema.optional() }).optional(),
  }),
  /** Event id → how the tasks of its review ended. */
  review_ends: z.object({
    at,
    ends: z.record(
      SlotIdSchema,
      z.object({
        at,
        outcome: z.enum(['complete', 'incomplete', 'skipped', 'superseded', 'dead']),
        /** Why it is incomplete or skipped, or one of `PARTNER_CAUSES`. */
        cause: z.string().optional(),
        /** The partner because of which it is dead. */
        partner: z.string().optional(),
        cluster: z.string().optional(),
        /** What it reviewed. Absent if its findings are not among the remarks of the pull request. */
        head: z.string().optional(),
        base: z.string().optional(),
        retryAt: at.optional(),
        /** It found a defect of high or critical severity. */
        isSerious: z.literal(true).optional(),
        /** Ids of serious remarks from earlier commits that it left open. */
        carried: z.array(z.string()).optional(),
        /** Who read the change, if the review is complete. compat: 0.2.0 omits it in its rows. */
        read: z.enum(['model', 'rules', 'nothing']).optional(),
        /** A service read it, which counts like a model. */
        isByService: z.literal(true).optional(),
        /** Why the change has no relevant files. */
        passed: z.string().optional(),
        /** Digest of the `reviews.paths` that applied. */
        paths: z.string().optional(),
        otherFiles: OtherFilesSchema.optional(),
        /** The review counts as complete when a maintainer has accepted all of these files. */
        waiting: z.array(WaitingFileSchema).optional(),
        narrowed: NarrowedSchema.optional(),
        /** The applied set that defined or extended the general. */
        definitions: SetStampSchema.optional(),
        /** The specialists that must read the change. */
        requests: z.array(OpenRequestSchema).optional(),
        /** Who cancelled the task. */
        by: z.string().optional(),
      }),
    ),
    /** The reviewers that no known node offers, by the latest decision. */
    decision: z.object({ revision: count, absent: z.array(z.string()) }).optional(),
  }),
  /** (event id, slot) → its review, if that was incomplete and is to be retried (W10). */
  owed_reviews: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    general: z.string(),
    cluster: z.string(),
    head: z.string(),
    cause: z.string(),
    retryAt: at,
  }),
  /** Subject of a pull request → the heads, findings and files that people have passed (W14). Oldest first. */
  overrides: z.array(OverrideFieldsSchema.extend({ ...positionFields, at })),
  /** (day in UTC, general, model, language, repository) → how many remarks of that day had each outcome. */
  outcomes: OutcomeCountsSchema,
  /**
   * (subject of a pull request, id of a remark) → its outcomes that are counted. `at`: time of the newest record about
   * it.
   */
  remarks: z.object({ remark: RemarkOutcomesSchema, at }),
  /** Key of `remarks` → nothing, if the result of a proof is among its outcomes. */
  proved_remarks: z.literal(true),
  /** (repository in lower case, id) → a lesson or its tombstone. */
  lessons: z.object({ ...positionFields, at, lesson: LessonSchema, forgotten: LessonRecordSchema.shape.forgotten }),
} as const;
