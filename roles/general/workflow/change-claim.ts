import * as z from 'zod';

/** Servers that do not enforce the schema let the model write `#12` or `""`, which is no reason to lose the claim. */
const NumberSchema = z
  .preprocess((value) => (typeof value === 'string' ? Number(value.replace(/^#/, '')) : value), z.int().positive())
  .optional()
  .catch(undefined);
const NameSchema = z.string().optional().catch(undefined);

/**
 * What a model says about the changes before an alert. It is checked before anybody sees it.
 * The schema explains each field, because a user's own template may not mention them.
 */
export const ChangeClaimSchema = z.object({
  cause: z
    .enum(['code', 'configuration', 'rollout', 'none', 'unknown'])
    .describe(
      'code: a deployed pull request or commit whose diff you read explains the alert. configuration: changed configuration does; name its pull request and path too if you read its diff. rollout: a rollout does, commit not identified. none: you examined the changes, and none does. unknown: you could not examine them.',
    ),
  reason: z.string().catch('').describe('One sentence: the evidence, or why you could not examine the changes.'),
  repository: NameSchema,
  pullRequest: NumberSchema,
  commit: NameSchema.describe('Only for a commit without a pull request.'),
  path: NameSchema,
  line: NumberSchema.describe('In the new version of the file, as the diff numbers it.'),
  endLine: NumberSchema,
});
export type ChangeClaim = z.infer<typeof ChangeClaimSchema>;
