import { sumBy } from '#lib/sum.ts';
import type { Message, ToolSpec } from '#roles/ports/models/model.ts';
import { BYTES_PER_TOKEN, countBytes } from './budget.ts';
import { type CallResult, listCallResults } from './transcript.ts';

/** The schema of the answer. */
const FORM_TOKENS = 400;

export const REMOVED_RESULT =
  'This result was removed to free your context window. Call the tool again if you still need it.';

export function countPromptTokens(messages: readonly Message[], tools: readonly ToolSpec[]): number {
  return Math.ceil((countBytes(messages) + JSON.stringify(tools).length) / BYTES_PER_TOKEN) + FORM_TOKENS;
}

/** Returns how many bytes `removeOldResults` can free. */
export function countRemovableBytes(messages: readonly Message[]): number {
  return sumBy(listRemovable(messages), countSavedBytes);
}

export interface Removal {
  /** Bytes to free. */
  readonly needed: number;
  /** Bytes to free if the model has read enough results. Each removal invalidates the provider's cache. */
  readonly wanted: number;
}

/** Replaces the oldest tool results by a note. Those that the model has not read yet go only if nothing else helps. */
export function removeOldResults(
  messages: readonly Message[],
  { needed, wanted }: Removal,
): { readonly messages: readonly Message[]; readonly count: number } {
  const unread = new Set(messages.slice(messages.findLastIndex(({ role }) => role === 'assistant')));
  const removed = new Set<Message>();
  let freed = 0;
  for (const each of listRemovable(messages)) {
    if (freed >= (unread.has(each.result) ? needed : wanted)) break;
    removed.add(each.result);
    freed += countSavedBytes(each);
  }
  return {
    messages: messages.map((message) => (removed.has(message) ? { ...message, text: REMOVED_RESULT } : message)),
    count: removed.size,
  };
}

/** Keeps the answers of other generals, which were paid for, and the newest copy of each part of the diff. */
function listRemovable(messages: readonly Message[]): readonly CallResult[] {
  const results = listCallResults(messages);
  const isKept = (each: CallResult) => {
    const { name, arguments: args } = each.call;
    if (name !== 'read_diff') return name === 'ask_general';
    return results.findLast(({ call }) => call.name === name && call.arguments === args) === each;
  };
  return results.filter((each) => countSavedBytes(each) > 0 && !isKept(each));
}

function countSavedBytes({ result }: CallResult): number {
  return Buffer.byteLength(result.text) - REMOVED_RESULT.length;
}
