import * as z from 'zod';

/**
 * The model answers twice: first with the plan, then with the change. Text lengths are limited so that a runaway answer
 * is noticed. Paths, branch names and messages are validated where they are used.
 */

export const EditPathSchema = z.string().min(1).max(300);
const path = EditPathSchema;
const sentence = z.string().min(1).max(2_000);

export const PlanSchema = z.object({
  /** May be empty, as in a plan that declines. */
  summary: z.string().max(2_000),
  kind: z.enum(['feature', 'bugfix']),
  /** Source files, in the order of work. */
  files: z.array(z.object({ path, action: z.enum(['create', 'change', 'remove']), what: sentence })).max(30),
  tests: z.array(z.object({ path, what: sentence })).max(30),
  /** Files to read before writing anything. */
  wants: z.array(path).max(20),
  confidence: z.number().min(0).max(1),
});
export type Plan = z.infer<typeof PlanSchema>;

/** Lines that exist now, and their replacement. */
export const ReplacementSchema = z.object({ search: z.string().min(1), replace: z.string() });
export type Replacement = z.infer<typeof ReplacementSchema>;

/** Either the whole file or edits of an existing one, never both. No code with an empty list of edits is invalid. */
const FileEditSchema = z.object({
  path,
  /** The whole file; null if `edits` describes the change. */
  code: z.string().nullable(),
  edits: z.array(ReplacementSchema).max(50),
});

/** `madeBy` marks code that the model did not write, which is taken byte for byte. */
export const StoredEditSchema = FileEditSchema.extend({
  path: z.string(),
  madeBy: z.enum(['command', 'install']).optional(),
});
export type FileEdit = z.infer<typeof StoredEditSchema>;

export const ChangeSchema = z.object({
  files: z.array(FileEditSchema).max(30),
  tests: z.array(FileEditSchema).max(30),
  remove: z.array(path).max(30),
  /** Files that did not fit into this answer and follow in the next one. */
  rest: z.array(path).max(60).default([]),
  /** The first line says what the commit does. An answer without files may leave it empty. */
  commitMessage: z.string().max(4_000),
  /** The description of the pull request, or the reply to a review. */
  notes: z.string().max(8_000),
  /** Whether the message and the notes replace those of earlier answers. */
  describesAll: z.boolean().nullish(),
  confidence: z.number().min(0).max(1),
});

/** Replaces the developer's notes in the description of its open pull request. */
const description = z.string().max(8_000).nullish();

/** A model's answer, or the edits that it made with tools before answering. */
export const StoredChangeSchema = ChangeSchema.extend({
  files: z.array(StoredEditSchema),
  tests: z.array(StoredEditSchema),
  remove: z.array(z.string()),
  commitMessage: z.string(),
  description,
});
export type Change = z.infer<typeof StoredChangeSchema>;

/** Why the model declines the work, addressed to the requester. */
export const DeclineSchema = z.object({ kind: z.enum(['not-here', 'question']), text: z.string().min(1).max(4_000) });
export type Decline = z.infer<typeof DeclineSchema>;

const decline = DeclineSchema.nullable().default(null);
export const PLAN_FORM = { name: 'plan', schema: PlanSchema.extend({ decline }) };
export const CHANGE_FORM = { name: 'change', schema: ChangeSchema.extend({ decline }), follows: PLAN_FORM };
export const UPDATE_FORM = { ...CHANGE_FORM, schema: CHANGE_FORM.schema.extend({ description }) };
