import * as z from 'zod';
import { asObject, parseJson } from '#lib/json.ts';
import { REMOVED_RESULT } from '../../../runtime/loop/context-window.ts';
import {
  type CallResult,
  EMPTY_TRANSCRIPT,
  listCallResults,
  type Transcript,
  TranscriptSchema,
} from '../../../runtime/loop/transcript.ts';
import { classifyPath } from '../../../runtime/rules/paths.ts';
import { PathSchema } from '../../../runtime/tools/files/file-tool.ts';
import { type Change, type Replacement, StoredEditSchema } from '../form.ts';

/** What tools have changed since the last answer. No path is in both lists. */
const DraftSchema = z.object({ edits: z.array(StoredEditSchema), remove: z.array(z.string()) });
export type Draft = z.infer<typeof DraftSchema>;

/** The conversation of a task, from the plan through the last failed test. It only grows, so that providers cache it. */
export const ConversationSchema = z.object({
  /** Stored, because files and the forge change during the work. Empty until the first turn. */
  prompt: TranscriptSchema.shape.messages,
  transcript: TranscriptSchema,
  /** The plan or the current attempt, with the turns and tokens that the task had used before it. */
  attempt: z.object({ stage: z.enum(['plan', 'write']), turns: z.int(), tokens: z.number() }),
  /** The context window was full in the last turn. */
  isFull: z.boolean(),
  /** Names of the tools that the model was offered. */
  tools: z.array(z.string()),
  draft: DraftSchema,
  /** Files that the model has seen in full, or has written. */
  seen: z.array(z.string()),
  /** Files that the model knows from `read_file`, each with the last line of the contiguous part that it has seen. */
  readTo: z.array(z.tuple([z.string(), z.int()])),
});
export type Conversation = z.infer<typeof ConversationSchema>;

export const EMPTY_DRAFT: Draft = { edits: [], remove: [] };
export const EMPTY_CONVERSATION: Conversation = {
  prompt: [],
  transcript: EMPTY_TRANSCRIPT,
  attempt: { stage: 'plan', turns: 0, tokens: 0 },
  isFull: false,
  tools: [],
  draft: EMPTY_DRAFT,
  seen: [],
  readTo: [],
};

/** Continues with the transcript of a turn. The model no longer knows the files whose text that turn has removed. */
export function adoptTranscript(conversation: Conversation, transcript: Transcript): Conversation {
  const { seen, readTo } = conversation;
  const before = listCallResults(conversation.transcript.messages);
  const removed = listCallResults(transcript.messages)
    .filter(({ result }, at) => result.text === REMOVED_RESULT && before[at]?.result.text !== REMOVED_RESULT)
    .flatMap(toReadPath);
  const lost = new Set(readTo.map(([path]) => path).filter((path) => removed.includes(path)));
  return {
    ...conversation,
    transcript,
    seen: seen.filter((path) => !lost.has(path)),
    readTo: readTo.filter(([path]) => !lost.has(path)),
  };
}

/** Returns the files of which the conversation holds at least some lines from `read_file`. */
export function listOpenedFiles({ transcript }: Conversation): string[] {
  return listCallResults(transcript.messages)
    .filter(({ result }) => !result.isError && result.text !== REMOVED_RESULT)
    .flatMap(toReadPath);
}

function toReadPath({ call }: CallResult): string | [] {
  return (call.name === 'read_file' && PathSchema.safeParse(asObject(parseJson(call.arguments)).path).data) || [];
}

/** Returns the draft as a list of one change, or of none if it is empty. */
export function toChanges({ edits, remove }: Draft, commitMessage: string): Change[] {
  if (edits.length + remove.length === 0) return [];
  const isTest = ({ path }: { readonly path: string }) => classifyPath(path).has('test');
  const [files, tests] = [edits.filter((edit) => !isTest(edit)), edits.filter(isTest)];
  return [{ files, tests, remove, rest: [], commitMessage, notes: '', confidence: 1 }];
}

/** Models often repeat their tool edits in the answer. Applying those again would duplicate insertions. */
export function dropRepeatedEdits(change: Change, draft: Draft): Change {
  const made = new Set(draft.edits.flatMap(({ path, edits }) => edits.map((edit) => toKey(path, edit))));
  const touched = new Set(draft.edits.map(({ path }) => path));
  const drop = (group: Change['files']) =>
    group
      .map((file) => ({ ...file, edits: file.edits.filter((edit) => !made.has(toKey(file.path, edit))) }))
      .filter(({ path, code, edits }) => code !== null || edits.length > 0 || !touched.has(path));
  return { ...change, files: drop(change.files), tests: drop(change.tests) };
}

function toKey(path: string, { search, replace }: Replacement): string {
  return JSON.stringify([path, search, replace]);
}
