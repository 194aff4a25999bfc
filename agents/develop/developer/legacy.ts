import * as z from 'zod';
import type { DeveloperState } from './state.ts';
import { StateSchema } from './state.ts';
import { ConversationSchema } from './tools/conversation.ts';

/**
 * compat: 0.2.0 stores the turns before each answer as `conversation`, without their prompt. It ignores `dialogue`,
 * and repeats the current attempt.
 */
const LegacyConversationSchema = ConversationSchema.omit({ prompt: true, attempt: true, isFull: true }).extend({
  tokensBefore: z.number(),
});

/** The turns continue after a new first prompt, which shows the files that the old one did. */
function adoptLegacyConversation(
  state: DeveloperState,
  { tokensBefore: tokens, ...conversation }: z.infer<typeof LegacyConversationSchema>,
): DeveloperState {
  const isPlanning = state.plan === undefined && (state.review?.remarks ?? []).length === 0;
  const attempt = { stage: isPlanning ? 'plan' : 'write', turns: 0, tokens } as const;
  const wanted = [...(state.wanted ?? []), ...conversation.seen];
  return { ...state, wanted, dialogue: { ...conversation, prompt: [], attempt, isFull: false } };
}

export const DeveloperStateSchema = StateSchema.extend({ conversation: LegacyConversationSchema.optional() }).transform(
  ({ conversation, ...state }): DeveloperState => (conversation ? adoptLegacyConversation(state, conversation) : state),
);
