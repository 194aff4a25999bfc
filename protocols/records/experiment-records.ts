import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';

const count = z.int().nonnegative();
/** Wall-clock milliseconds. */
const at = z.int().nonnegative();

/** The variant of a route that is assigned to a subject. */
export const VariantSchema = z.object({
  route: z.string(),
  name: z.string(),
  /** Digest of all variants of the route. Changing any of them starts a new experiment. */
  design: z.string(),
  /** Names of all variants. The others are compared with the first. */
  names: z.array(z.string()),
  generals: z.array(z.string()),
  strategy: z.string(),
  /** `PROVIDER/MODEL`. Absent: the models of the node. */
  model: z.string().optional(),
  /** An earlier route, with different settings, already gave the event to one of these generals. */
  isOverridden: z.literal(true).optional(),
});
export type Variant = z.infer<typeof VariantSchema>;

/** How the strategy `learned` chose among the generals of a route. */
export const WeighingSchema = z.object({
  route: z.string(),
  /** Absent: the repository has no remarks on code yet. */
  language: z.string().optional(),
  /** Pull requests that each general needs before there are weights. */
  needed: count,
  /**
   * `score` is the share of the general's remarks that helped. `weight` is its share of new subjects, omitted while
   * there is too little data.
   */
  generals: z.array(
    z.object({ general: z.string(), pulls: count, score: z.number().optional(), weight: z.number().optional() }),
  ),
  chosen: z.array(z.string()),
  /** The subject stays with the generals that have reviewed it. */
  isKept: z.literal(true).optional(),
});
export type Weighing = z.infer<typeof WeighingSchema>;

/** Why an exposure is excluded from the results of its variant. */
export type ExposureFlaw = 'older-build' | 'other-routes' | 'other-model' | 'overridden' | 'expired';

/** Outcome of the tasks of an exposure. Superseded tasks contribute only their cost. */
const ExposureEndSchema = z.object({
  at,
  /** Tasks with a complete result. */
  done: count,
  /** Dead letters, and tasks whose result is not complete. */
  failed: count,
  /** Total of all attempts, in billionths of a US dollar. */
  costNanoUsd: count,
  /** A task used a model without a price. */
  isUnpriced: z.literal(true).optional(),
  /** An `ExposureFlaw`, or one of a later version. */
  flaw: z.string().optional(),
});
export type ExposureEnd = z.infer<typeof ExposureEndSchema>;

/** The work of one variant on one event. Records and rows store it under the released name `trial`. */
export const ExposureSchema = z.object({
  subject: z.string(),
  eventId: EventIdSchema,
  /** Time of the first decision. */
  since: at,
  variant: VariantSchema,
  end: ExposureEndSchema.optional(),
});
export type Exposure = z.infer<typeof ExposureSchema>;
