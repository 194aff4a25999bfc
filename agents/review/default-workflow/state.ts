import * as z from 'zod';
import { EffectKeySchema, EffectTargetSchema } from '#protocols/effects/effects.ts';
import { SpecialistRequestSchema } from '#protocols/work/review-team.ts';
import { StoredAnalysisSchema } from '#roles/general/workflow/analysis.ts';
import { EFFECT_CLASSES, type EffectKind } from '#roles/ports/effects.ts';
import { TranscriptSchema } from '../../runtime/loop/transcript.ts';
import type { PlannedEffect } from '../../runtime/outputs/output.ts';
import { RemoteTaskSchema } from '../../services/ask-service.ts';
import { ReviewSessionSchema } from '../reviewing.ts';
import { RoundSchema } from './asking/round.ts';
import { BatchesSchema } from './batches.ts';

const EFFECT_KINDS = Object.keys(EFFECT_CLASSES) as EffectKind[];

const PlannedEffectSchema = z.object({
  name: z.string(),
  kind: z.enum(EFFECT_KINDS),
  hops: z.int().nonnegative(),
  target: EffectTargetSchema,
  body: z.unknown(),
  isStanding: z.boolean().optional(),
  key: EffectKeySchema.optional(),
  isTold: z.literal(true).optional(),
});

const StateSchema = TranscriptSchema.extend({
  /** The questions among the last calls, until they are answered. */
  round: RoundSchema.optional(),
  /** The generals that it can ask, as known at the start. */
  directory: z.string().optional(),
  /** The cluster in which the task began. Another may take it over. */
  beganIn: z.string().optional(),
  /** The last prompt and those before it do not hold the whole diff. */
  hasUnread: z.boolean().optional(),
  /** The error of each source that could not be read. */
  failedReads: z.record(z.string(), z.string()).optional(),
  /** The model has made a call that could run. */
  hasCalled: z.boolean().optional(),
  remote: RemoteTaskSchema.optional(),
  batches: BatchesSchema.optional(),
  /** Why this specialist reads the change. */
  joined: z.string().optional(),
  /** No other reviewer is expected to read the diff. Decided once, so that all turns have the same prompt. */
  isSoleReader: z.boolean().optional(),
  /** The specialists that the answered batches requested. */
  requested: z.array(SpecialistRequestSchema).optional(),
  /** For a pull request: what is reviewed, and the earlier remarks. */
  reviewing: ReviewSessionSchema.optional(),
  /** Effects that must be identical when a step is repeated. */
  planned: z.array(PlannedEffectSchema).optional(),
  analysis: StoredAnalysisSchema.optional(),
});

/** State of the default workflow: everything that its next step may know. */
export type AnalysisState = Omit<z.infer<typeof StateSchema>, 'planned'> & {
  readonly planned?: readonly PlannedEffect[];
};

export function decodeState(state: unknown): AnalysisState | undefined {
  return StateSchema.safeParse(state).data as AnalysisState | undefined;
}
