import type { Message } from '../../ports/models/model.ts';
import { cleanJson } from '../../text/markdown/untrusted.ts';
import { isByStranger, type StepContext } from '../context/step-context.ts';
import { loadMemory } from '../prompts/memory.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import { describeDirectory } from './asking/directory-text.ts';
import type { Transcript } from './transcript.ts';

/** Sets the start time, restricts tools if a stranger wrote the subject, and loads earlier answers and whom to ask. */
export async function openTranscript(before: Transcript, step: StepContext): Promise<Transcript> {
  const { task, parts } = step;
  const { assignment, event } = task;
  const began = parts.runtime.wall();
  const directory = await describeDirectory(step);
  const transcript = { ...before, readsOnly: await isByStranger(step), ...(directory !== undefined && { directory }) };
  // For a pull request, the review state already contains more than the memory.
  if (assignment === undefined || transcript.reviewing !== undefined) return { ...transcript, began };
  const { eventId, slot } = assignment;
  const remembered = await loadMemory({ eventId, slot, subject: event.subject }, parts);
  if (remembered.length === 0) return { ...transcript, began };
  // Our own answers, but written by a model about other people's texts.
  const { value } = cleanJson(remembered.map(({ kind, summary, findings }) => ({ kind, summary, findings })));
  return { ...transcript, began, memory: JSON.stringify(value, null, 1) };
}

/** Adds the operator's instructions since the last request. Unlike all other authors, operators are trusted. */
export function applySteering(transcript: Transcript, { orders }: TaskContext): Transcript {
  const instructions = orders?.().said ?? [];
  const newMessages = instructions.slice(transcript.said).map(({ by, text }) => `The operator (${by}) says: ${text}`);
  if (newMessages.length === 0) return transcript;
  const messages: Message[] = [...transcript.messages, { role: 'user', text: newMessages.join('\n\n') }];
  return { ...transcript, messages, said: instructions.length };
}
