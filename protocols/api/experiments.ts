import * as z from 'zod';
import type { Endpoints } from './endpoint.ts';
import { DaySchema } from './usage.ts';

/**
 * done: share of tasks with a complete result · fixed, disputed: shares of the posted remarks · fixes: fixed remarks
 * for each subject · cost: US dollars for each subject · time: milliseconds from a decision to the end of its tasks
 */
export const MEASURES = ['done', 'fixed', 'disputed', 'fixes', 'cost', 'time'] as const;
export type Measure = (typeof MEASURES)[number];

/** unclear: the interval includes zero · unreliable: too many subjects are excluded, or a price is missing */
const VERDICTS = ['better', 'worse', 'unclear', 'too-few', 'unreliable'] as const;
export type ExperimentVerdict = (typeof VERDICTS)[number];

const FigureSchema = z.object({
  measure: z.enum(MEASURES),
  /** Absent: there is nothing to measure. */
  value: z.number().optional(),
  /** Effective sample size. */
  effectiveSubjects: z.int(),
  /** Relative to the first variant, which has no verdict itself. */
  verdict: z.enum(VERDICTS).optional(),
  /** Confidence interval of the difference to the first variant. Absent if samples are too small or unreliable. */
  difference: z.object({ low: z.number(), high: z.number() }).optional(),
});
export type Figure = z.infer<typeof FigureSchema>;

const VariantLineSchema = z.object({
  name: z.string(),
  /** Like `strategy` and `model`, absent for a variant that is not in this node's routes and has no subject yet. */
  generals: z.array(z.string()).optional(),
  strategy: z.string().optional(),
  model: z.string().optional(),
  /** Subjects that are counted. */
  subjects: z.int(),
  /** Subjects whose first tasks have not ended. */
  open: z.int(),
  /** Subjects that are not counted. `notes` says why. */
  leftOut: z.int(),
  figures: z.array(FigureSchema),
});
export type VariantLine = z.infer<typeof VariantLineSchema>;

const NoteSchema = z.object({ problem: z.string(), fix: z.string() });
export type ExperimentNote = z.infer<typeof NoteSchema>;

const ExperimentSchema = z.object({
  route: z.string(),
  /** Digest of its variants. */
  design: z.string(),
  /** Wall clock of its first and last decision. Absent: it has none yet. */
  from: z.int().optional(),
  until: z.int().optional(),
  variants: z.array(VariantLineSchema),
  notes: z.array(NoteSchema),
});
export type Experiment = z.infer<typeof ExperimentSchema>;

const ExperimentsViewSchema = z.object({
  since: DaySchema,
  /** Effective subjects that both variants need for a verdict. */
  needed: z.int(),
  /** The newest first. */
  experiments: z.array(ExperimentSchema),
  /** Notes on the current state of the mesh. */
  notes: z.array(NoteSchema),
});
export type ExperimentsView = z.infer<typeof ExperimentsViewSchema>;

export const EXPERIMENT_ENDPOINTS = {
  experiments: {
    method: 'GET',
    path: '/v1/experiments',
    summary: 'The variants of routes, compared by outcome, cost and time',
    access: 'viewer',
    /** Experiments that ended before the UTC day `since` are not listed. Default: thirty days ago. */
    request: z.object({ since: DaySchema.optional() }),
    response: ExperimentsViewSchema,
  },
} as const satisfies Endpoints;
