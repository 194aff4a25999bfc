import * as z from 'zod';
import { PROOF_RESULTS } from '../display/proof-text.ts';
import { REMARK_OUTCOMES, type RemarkOutcome } from '../records/outcome-records.ts';
import type { Endpoints } from './endpoint.ts';
import { DaySchema } from './usage.ts';

/** Dimensions by which the outcomes of remarks can be grouped. */
export const OUTCOME_GROUPS = ['general', 'model', 'language', 'repository', 'day'] as const;
export type OutcomeGroup = (typeof OUTCOME_GROUPS)[number];

/** `since` is a UTC day. Default: the last thirty days, today included. */
const OutcomesQuerySchema = z.object({
  by: z.enum(OUTCOME_GROUPS).default('general'),
  since: DaySchema.optional(),
});

/** How many remarks had each outcome. */
const OutcomeFiguresSchema = z.object({
  // `fromEntries` loses the type of the keys.
  ...(Object.fromEntries(REMARK_OUTCOMES.map((name) => [name, z.int()])) as Record<RemarkOutcome, z.ZodInt>),
  /** `fixed` divided by `posted`; absent if none was posted. */
  fixedShare: z.number().optional(),
  /** Each remark with a proof counts once, with its most conclusive result. Absent if none has a proof. */
  proofs: z.record(z.enum(PROOF_RESULTS), z.int()).optional(),
  /** The part of `not-reproduced` whose test shows behaviour that the base does not confirm as a defect. Absent: none. */
  observed: z.int().optional(),
});

const OutcomesViewSchema = z.object({
  by: z.enum(OUTCOME_GROUPS),
  since: DaySchema,
  /** Days: newest first. Other groups: most remarks first. `name` is empty where it is not known. */
  lines: z.array(z.object({ name: z.string(), ...OutcomeFiguresSchema.shape })),
  total: OutcomeFiguresSchema,
});
export type OutcomesView = z.infer<typeof OutcomesViewSchema>;
export type OutcomeLine = OutcomesView['lines'][number];

export const OUTCOME_ENDPOINTS = {
  outcomes: {
    method: 'GET',
    path: '/v1/outcomes',
    summary: 'Outcomes of findings on pull requests, by general, model, language, repository or day',
    access: 'viewer',
    request: OutcomesQuerySchema,
    response: OutcomesViewSchema,
  },
} as const satisfies Endpoints;
