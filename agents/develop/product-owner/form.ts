import * as z from 'zod';
import type { OutputFormat } from '#roles/ports/models/model.ts';

/** A model's answer about an issue. */
export const IssueAnalysisSchema = z.object({
  needs_clarification: z.boolean(),
  /** Each answerable in one sentence, the most decisive first. */
  questions: z.array(z.string()),
  /** The whole request, ready for a developer to begin. */
  refined_description: z.string(),
});
export type IssueAnalysis = z.infer<typeof IssueAnalysisSchema>;

/** Low confidence of a small model escalates to a large one (docs/models.md). */
const ModelReplySchema = IssueAnalysisSchema.extend({ confidence: z.number().min(0).max(1).optional() });

export const ISSUE_FORM: OutputFormat<z.infer<typeof ModelReplySchema>> = {
  name: 'issue_analysis',
  schema: ModelReplySchema,
};

const ProposedPartSchema = z.object({ title: z.string(), description: z.string() });
export type ProposedPart = z.infer<typeof ProposedPartSchema>;

const SplittingReplySchema = ModelReplySchema.extend({
  parts: z
    .array(ProposedPartSchema)
    .optional()
    .describe(
      'Only for an issue that is too large for one pull request: its parts, in the order in which to implement them.',
    ),
});
export type IssueReply = z.infer<typeof SplittingReplySchema>;

/** Every answer in the plain form fits this one too. */
export const SPLITTING_FORM: OutputFormat<IssueReply> = { name: ISSUE_FORM.name, schema: SplittingReplySchema };

/** Few and decisive, because nobody answers a questionnaire. */
const MAX_QUESTIONS = 5;
const MAX_QUESTION_CHARS = 400;
const MAX_DESCRIPTION_CHARS = 12_000;

/**
 * Truncates an answer to what a comment and a record can hold. An issue marked unclear without any question counts as
 * clear.
 */
export function fitAnalysis({ needs_clarification, questions, refined_description }: IssueAnalysis): IssueAnalysis {
  const normalized = questions.map((question) => question.trim().replaceAll(/\s+/g, ' ')).filter((text) => text !== '');
  const truncated = [...new Set(normalized)].slice(0, MAX_QUESTIONS).map((text) => text.slice(0, MAX_QUESTION_CHARS));
  return {
    needs_clarification: needs_clarification && truncated.length > 0,
    questions: needs_clarification ? truncated : [],
    refined_description: refined_description.trim().slice(0, MAX_DESCRIPTION_CHARS),
  };
}
