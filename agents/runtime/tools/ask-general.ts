import * as z from 'zod';
import { omitNulls } from '#protocols/omit-nulls.ts';
import { ALL_CLUSTERS, MAX_QUESTION_CHARS } from '#protocols/work/question.ts';
import type { ToolCall } from '#roles/ports/models/model.ts';
import { defineTool } from '../../context/tools/tool.ts';

/** Models send null or an empty string for an omitted argument. */
function optionalName(description: string) {
  return z.string().max(100).optional().describe(description);
}

const ArgumentsSchema = z.object({
  question: z
    .string()
    .trim()
    .min(1)
    .max(MAX_QUESTION_CHARS)
    .describe('The other general sees nothing else, so give the names, times and symptoms that it needs.'),
  general: optionalName('Name of the general. Default: your own name.'),
  specialisation: optionalName('Alternative to general: the specialisation that it must have.'),
  cluster: optionalName(`Its cluster, or "${ALL_CLUSTERS}" for all clusters. Default: yours, otherwise any.`),
  partner: optionalName('Alternative to cluster: the other organisation that runs it.'),
});
export type AskArguments = z.infer<typeof ArgumentsSchema>;

/** The tool loop sends the questions of a turn together, and calls this once it has the answers. */
export const ASK_GENERAL = defineTool({
  access: 'read',
  description:
    'Ask another general, which may have access to a cluster or expertise that you lack, and get its answer. Calls in one turn run in parallel. Answers count against your budget.',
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
  return isValid ? ArgumentsSchema.parse(omitNulls(JSON.parse(call.arguments), ArgumentsSchema)) : undefined;
}
