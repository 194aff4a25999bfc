import * as z from 'zod';
import { StoredAnalysisSchema } from '#roles/general/workflow/analysis.ts';
import { TranscriptSchema } from '../../../runtime/loop/transcript.ts';

const count = z.int().nonnegative();

/** `approver` may have remarks withdrawn and teach lessons. `writer` may ask. `outsider` is only the author. */
const StandingSchema = z.enum(['approver', 'writer', 'outsider']);
export type Standing = z.infer<typeof StandingSchema>;

const CommentSchema = z.object({ by: z.string(), isOwn: z.boolean(), text: z.string() });

const FindingSchema = z.object({
  id: z.string(),
  severity: z.string(),
  title: z.string(),
  where: z.string().optional(),
  detail: z.string(),
});

const ConversationSchema = z.object({
  standing: StandingSchema,
  isCommand: z.boolean(),
  comment: z.object({ id: count, text: z.string(), url: z.string() }),
  /** Absent for a top-level comment on the pull request. */
  thread: z
    .object({
      /** Id of its first comment. */
      root: count,
      path: z.string(),
      line: count.optional(),
      /** Id and first line of the remark that started it, if the mesh started the thread. */
      remark: z.object({ id: z.string(), title: z.string() }).optional(),
    })
    .optional(),
  /** Outside the thread of a remark: the open findings that the comment may be about, sanitized and masked. */
  findings: z.array(FindingSchema).optional(),
  /** The one of them that an objection disputes, and whether the comment contains its id. */
  target: z.object({ id: z.string(), isNamed: z.boolean() }).optional(),
  /** Sanitized and masked comments before the question, oldest first. */
  earlier: z.array(CommentSchema),
  /** Number of comments omitted from `earlier`. */
  omitted: count,
  pull: z.object({
    title: z.string(),
    description: z.string(),
    author: z.string(),
    head: z.string(),
    base: z.object({ ref: z.string(), sha: z.string() }),
  }),
});
/** A question with its context, as of the start of the task. */
export type Conversation = z.infer<typeof ConversationSchema>;

/** What the model answers. */
export const VerdictSchema = z.object({
  reply: z.string().nullable().describe('The answer, in Markdown. Null if the comment needs none.'),
  isObjection: z.boolean().optional().describe('True if the new comment disputes the remark, rightly or not.'),
  isRemarkWrong: z.boolean().describe('True only if the disputed remark was wrong when it was made.'),
  lesson: z
    .object({
      quote: z.string().describe('Whole sentences of the new comment, copied exactly.'),
      paths: z.array(z.string()).describe('Files or directories that it applies to. Empty for the whole repository.'),
    })
    .nullable()
    .describe('A lasting rule or fact that the new comment states about this repository. Usually null.'),
});
export type Verdict = z.infer<typeof VerdictSchema>;

const StateSchema = z.object({
  conversation: ConversationSchema,
  /** `analysis` is the result of the task, once there is one. */
  transcript: TranscriptSchema.extend({ analysis: StoredAnalysisSchema.optional() }),
  verdict: VerdictSchema.optional(),
  /** The reply, once everything that it reports is recorded. */
  text: z.string().optional(),
});

export type ConversationState = z.infer<typeof StateSchema>;

export function decodeState(state: unknown): ConversationState | undefined {
  return StateSchema.safeParse(state).data;
}
