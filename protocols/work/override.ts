import * as z from 'zod';
import { PermissionLookupSchema } from '../repositories/permission.ts';

/** Milliseconds by the forge's clock, in whole seconds. */
const time = z.int().nonnegative();

/** What the forge shows of a pull request after a comment with `/mindmesh override` (W14). */
const OverrideFactsSchema = z.object({
  base: z.string(),
  head: z.string(),
  baseChangedAt: time.optional(),
  forcePushedAt: time.optional(),
  /** Set if the comment has an abbreviated hash: the longest prefix that the head shares with an earlier commit. */
  commits: z.object({ sharedDigits: z.int().nonnegative(), cut: z.boolean() }).optional(),
  /** Set if the comment is on a line. `remark` is absent unless its thread starts with one of our findings. */
  thread: z.object({ remark: z.string().optional() }).optional(),
  /** The ids in the comment that name a remark of the pull request. */
  findings: z.array(z.string()),
});
export type OverrideFacts = z.infer<typeof OverrideFactsSchema>;

/** `facts` is absent if the person may not approve, or if the forge rejected a request. */
export const OverrideLookupSchema = PermissionLookupSchema.extend({ facts: OverrideFactsSchema.optional() });
export type OverrideLookup = z.infer<typeof OverrideLookupSchema>;

/** Why a command overrode nothing. */
export const OverrideRefusalSchema = z.object({
  code: z.enum([
    'not-allowed',
    'unconfirmed',
    'no-reason',
    'unknown-finding',
    'other-thread',
    'unclear-target',
    'base-changed',
    'other-head',
    'ambiguous-hash',
    'unchecked-head',
    'not-waiting',
  ]),
  /** The head of the pull request, if the command was about it. */
  head: z.string().optional(),
  /** The remark, if the command was about one. */
  remark: z.string().optional(),
});
export type OverrideRefusal = z.infer<typeof OverrideRefusalSchema>;

/** The action that records the refusals of one comment, so that any node can reply. */
export const OVERRIDE_REFUSED = {
  type: 'override-refused',
  schema: z.object({ refusals: z.array(OverrideRefusalSchema) }),
};
