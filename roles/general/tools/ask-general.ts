import * as z from 'zod';
import { ALL_CLUSTERS, MAX_QUESTION_CHARS } from '../../../protocols/work/question.ts';
import type { ToolCall } from '../../ports/models/model.ts';
import { defineTool } from './tool.ts';

/** Models send null or an empty text for what they mean to leave out. */
function optionalName(description: string) {
  return z.string().max(100).nullish().describe(description);
}

const ArgumentsSchema = z.object({
  question: z
    .string()
    .trim()
    .min(1)
    .max(MAX_QUESTION_CHARS)
    .describe('The other general sees nothing else, so give the names, times and symptoms that it needs.'),
  general: optionalName('Its name. Default: the same as yours.'),
  specialisation: optionalName('Instead of a name: what it must be good at.'),
  cluster: optionalName(`Where it runs; "${ALL_CLUSTERS}" asks it in every cluster. Default: yours, else any.`),
  partner: optionalName('Instead of a cluster: the other organisation that runs it.'),
});
export type AskArguments = z.infer<typeof ArgumentsSchema>;

/** The tool loop sends the questions of a turn together, and calls this once it has the answers. */
export const ASK_GENERAL = defineTool({
  access: 'read',
  description:
    'Ask another general, which may see a cluster or know a field that you do not, and get its answer. Several calls in one turn are answered at the same time. Answers are paid from your budget.',
  arguments: ArgumentsSchema,
  run: async (args, { answers }) => answers?.get(toAskKey(args)) ?? { refusal: 'This task cannot ask other generals.' },
});

/** Equal for calls that ask the same of the same general. */
export function toAskKey({ question, general, specialisation, cluster, partner }: AskArguments): string {
  return JSON.stringify([question, general || '', specialisation || '', cluster || '', partner || '']);
}

export function isAskCall({ name }: ToolCall): boolean {
  return name === 'ask_general';
}

/** Undefined for a call that the tool refuses. */
export function parseAskCall(call: ToolCall): AskArguments | undefined {
  const isValid = isAskCall(call) && ASK_GENERAL.check(call.arguments).ok;
  return isValid ? ArgumentsSchema.parse(JSON.parse(call.arguments)) : undefined;
}
