import * as z from 'zod';
import { type TrialMessage, TrialMessageSchema, TrialRequestSchema } from '../api/trial.ts';
import { asMeshError } from '../errors.ts';
import { EventIdSchema } from '../ids.ts';
import { CredentialSchema } from '../orgs/credential.ts';

/** Each costs a request to the forge, which lists its changed files. */
export const MAX_TRIAL_EVENTS = 20;

/** The one frame that the calling node sends on `/mindmesh/trial/1`. Closing the stream cancels the trial. */
export const TrialOrderSchema = z.object({
  file: TrialRequestSchema.shape.file,
  /**
   * The trial runs on the first whose changed files match `paths`. Empty for a schedule. The receiver reads them from its
   * own logs, so a caller cannot choose the trust level or the tools (T6, T10).
   */
  events: z.array(EventIdSchema).max(MAX_TRIAL_EVENTS),
  /** For a general that starts campaigns. */
  repository: z.string().max(500).optional(),
  /** The user chose the only event, so the trial runs even if `paths` does not match. */
  isChosen: z.boolean(),
  /** Whether the rest of `when` matches. */
  matches: z.boolean(),
  by: z.string().max(300),
  /** Of the calling node, for a receiver that accepts all orchestrators (T12). */
  credential: CredentialSchema.optional(),
});
export type TrialOrder = z.infer<typeof TrialOrderSchema>;

/** After `refused`, nothing has run, and another node may be asked. `problem` continues the name of the node. */
export const TrialReplySchema = z.union([
  TrialMessageSchema,
  z.object({ type: z.literal('refused'), problem: z.string() }),
]);
type TrialReply = z.infer<typeof TrialReplySchema>;
export type TrialEnd = Exclude<TrialReply, { type: 'progress' }>;

export interface TrialControl {
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

export function toTrialError(error: unknown): Extract<TrialMessage, { type: 'error' }> {
  const { http: status, code, message: detail, fix } = asMeshError(error);
  return { type: 'error', status, code, detail, fix };
}
