import * as z from 'zod';

/** Both are safe to publish as they are: `title` as plain text, `text` as Markdown. */
const PlanPartSchema = z.object({ title: z.string(), text: z.string() });
export type PlanPart = z.infer<typeof PlanPartSchema>;

/** How the product owner splits an issue, and how far that has got. The analysis of a conversation record holds it. */
export const IssuePlanSchema = z.object({
  /** Wall-clock milliseconds. Proposing the same parts anew makes another plan. */
  proposedAt: z.int(),
  /** In the order in which they are built. */
  parts: z.array(PlanPartSchema),
  /** Numbers of the sub-issues, once all exist. */
  issues: z.array(z.int()).optional(),
  /** Index of the part whose turn it is. Absent while none may begin. */
  due: z.int().optional(),
  isDone: z.boolean().optional(),
});
export type IssuePlan = z.infer<typeof IssuePlanSchema>;
