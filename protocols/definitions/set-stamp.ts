import * as z from 'zod';

/** Identifies one application of a set. Applying the same files again after a change makes a new stamp. */
export const SetStampSchema = z.object({
  /** Unique, also among the sets that have the same version after a partition. */
  id: z.string().max(64),
  /** One more than the version that it replaced. */
  version: z.int().positive(),
  /** The person or token, as `mindmesh audit` names it. */
  by: z.string().max(200),
  /** Wall-clock milliseconds. */
  at: z.int().nonnegative(),
});
export type SetStamp = z.infer<typeof SetStampSchema>;

/** Such as `version 3, applied by alice`. */
export function formatSetStamp({ version, by }: Pick<SetStamp, 'version' | 'by'>): string {
  return `version ${version}, applied by ${by}`;
}
