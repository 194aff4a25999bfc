import * as z from 'zod';
import type { Form } from '../../../ports/model.ts';

/** A model's answer about an issue. */
export const IssueAnalysisSchema = z.object({
  needs_clarification: z.boolean(),
  /** Each answerable in one sentence, the most decisive first. */
  questions: z.array(z.string()),
  /** The whole request, ready for a developer to begin. */
  refined_description: z.string(),
});
export type IssueAnalysis = z.infer<typeof IssueAnalysisSchema>;

/** Low confidence of a small model is a reason to ask a large one (docs/models.md). */
const AskedSchema = IssueAnalysisSchema.extend({ confidence: z.number().min(0).max(1).optional() });

export const ISSUE_FORM: Form<z.infer<typeof AskedSchema>> = { name: 'issue_analysis', schema: AskedSchema };

/** Few and decisive, because nobody answers a questionnaire. */
const MOST_QUESTIONS = 5;
const QUESTION_CHARS = 400;
const DESCRIPTION_CHARS = 12_000;

/** Fits an answer into what a comment and a record can hold. Something unclear without a question counts as clear. */
export function fitAnalysis({ needs_clarification, questions, refined_description }: IssueAnalysis): IssueAnalysis {
  const asked = questions.map((question) => question.trim().replaceAll(/\s+/g, ' ')).filter((text) => text !== '');
  const fitting = [...new Set(asked)].slice(0, MOST_QUESTIONS).map((text) => text.slice(0, QUESTION_CHARS));
  return {
    needs_clarification: needs_clarification && fitting.length > 0,
    questions: needs_clarification ? fitting : [],
    refined_description: refined_description.trim().slice(0, DESCRIPTION_CHARS),
  };
}
