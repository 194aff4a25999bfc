import * as z from 'zod';
import { type ProposalText, ProposalTextSchema } from '#protocols/work/proposal.ts';
import { type Result, ResultSchema, type Usage } from '#protocols/work/result.ts';
import type { ChangeClaim } from './change-claim.ts';

/** The part of a result that the model or the rules determine. */
export type Analysis = Omit<Result, 'general' | 'cluster' | 'specialisations' | 'durationMs' | 'lentBy'> & {
  /** The code behind `degraded`. Stored in checkpoints, but not in the result. */
  readonly degradedCause?: 'no-model';
  /** Of an investigation, until it is checked and becomes `change`. */
  readonly claim?: ChangeClaim;
  /** What the model proposes, until it is published and becomes `proposal`. */
  readonly proposed?: ProposalText;
  /** The model withdraws its open proposal. This too becomes part of `proposal`. */
  readonly withdraws?: boolean;
};

/** An analysis in a checkpoint. */
export const StoredAnalysisSchema: z.ZodType<Analysis> = ResultSchema.pick({
  answer: true,
  engine: true,
  model: true,
  endpoint: true,
  degraded: true,
  incomplete: true,
  read: true,
  skipped: true,
  largest: true,
  passed: true,
  joined: true,
  requested: true,
  caveats: true,
  change: true,
  codeFrom: true,
  examined: true,
  isFromLeads: true,
  proposal: true,
  notes: true,
  usage: true,
  childTokens: true,
}).extend({
  degradedCause: z.literal('no-model').optional(),
  proposed: ProposalTextSchema.optional(),
  withdraws: z.boolean().optional(),
});

export const NO_USAGE: Usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };

/** An analysis that needed no model and has nothing to show. */
export function createNoteAnalysis(summary: string): Analysis {
  return {
    answer: { summary, findings: [], recommendations: [], confidence: 1 },
    engine: 'offline-rules',
    usage: NO_USAGE,
  };
}
