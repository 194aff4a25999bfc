import * as z from 'zod';

/** Both are safe to publish as they are: `title` as plain text, `text` as Markdown. */
const PlanPartSchema = z.object({ title: z.string(), text: z.string() });
export type PlanPart = z.infer<typeof PlanPartSchema>;

/**
 * The product owner's plan for splitting an issue, and its progress. Stored in the analysis of a conversation record.
 */
export const IssuePlanSchema = z.object({
  /** Wall-clock milliseconds. Proposing the same parts again creates a new plan. */
  proposedAt: z.int(),
  /** In the order in which they are implemented. */
  parts: z.array(PlanPartSchema),
  /** Numbers of the sub-issues, once all exist. */
  issues: z.array(z.int()).optional(),
  /** Index of the part to implement next. Absent while no part may start. */
  due: z.int().optional(),
  isDone: z.boolean().optional(),
});
export type IssuePlan = z.infer<typeof IssuePlanSchema>;
