import * as z from 'zod';
import { hasTrait } from '../generals.ts';

/** one: the code reviewer reads a change, and specialists join when needed · all: every reviewer reads it. */
export const REVIEWER_MODES = ['one', 'all'] as const;
export type ReviewerMode = (typeof REVIEWER_MODES)[number];

/** The code reviewer's request for a specialist. */
export const SpecialistRequestSchema = z.object({
  general: z.string(),
  /** Written by a model, about untrusted text. */
  reason: z.string(),
});
export type SpecialistRequest = z.infer<typeof SpecialistRequestSchema>;

/** A request that its specialist has not met yet. It is met when the specialist has read one of `heads`. */
export const OpenRequestSchema = SpecialistRequestSchema.extend({ heads: z.array(z.string()) });
export type OpenRequest = z.infer<typeof OpenRequestSchema>;

/** How a complete review, or an earlier one that it builds on, was limited to some of the files. */
export const NarrowedSchema = z.object({
  /** A specialist read only the files of its field. That neither passes the check alone, nor meets a request. */
  toField: z.boolean().optional(),
  /** compat: 0.3.0 reads translations of the same keys in one locale. */
  toLocale: z.boolean().optional(),
});

interface Coverage {
  readonly passed?: string;
  readonly narrowed?: z.infer<typeof NarrowedSchema>;
}

/**
 * Whether a specialist has skipped the change or a part of it, so that a request for it needs another task.
 * @param note of a result; a row has both fields itself
 */
export function hasSkippedFiles({ passed, narrowed }: Coverage, note: Coverage = { narrowed }): boolean {
  return passed !== undefined || note.narrowed?.toField === true;
}

/** Given to each task of a review in which the code reviewer reads first. */
export const ReviewTeamSchema = z.object({
  /** The generals that call a model only on a signal or on request. The code reviewer may request any of them. */
  specialists: z.array(z.string()),
  /** The code reviewer's requests, once it has answered. */
  requested: z.array(SpecialistRequestSchema).optional(),
});
export type ReviewTeam = z.infer<typeof ReviewTeamSchema>;

/**
 * Returns the team of a review. Undefined: each general reads the change, because nobody would read it first.
 * @param named generals that a person or a custom route chose, which never wait for a signal
 */
export function formReviewTeam(
  mode: ReviewerMode,
  generals: readonly string[],
  named: readonly string[] = [],
): ReviewTeam | undefined {
  if (mode === 'all' || !generals.some((name) => hasTrait(name, 'reads-first'))) return undefined;
  return {
    specialists: [...new Set(generals)].filter((name) => hasTrait(name, 'specialist') && !named.includes(name)),
  };
}
