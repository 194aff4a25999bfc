import type { Message } from '../../ports/model.ts';
import { cleanJson } from '../../text/markdown/untrusted.ts';
import { isByStranger, type StepContext } from '../context/step-context.ts';
import { remember } from '../prompts/memory.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import type { Transcript } from './transcript.ts';

/** Sets the start time, restricts tools if a stranger wrote the subject, and loads earlier answers about it. */
export async function openingOf(before: Transcript, step: StepContext): Promise<Transcript> {
  const { task, parts } = step;
  const { assignment, event } = task;
  const began = parts.runtime.wall();
  const transcript = { ...before, readsOnly: await isByStranger(step) };
  // For a pull request, the review state already contains more than the memory.
  if (assignment === undefined || transcript.reviewing !== undefined) return { ...transcript, began };
  const { eventId, slot } = assignment;
  const remembered = await remember({ eventId, slot, subject: event.subject }, parts);
  if (remembered.length === 0) return { ...transcript, began };
  // Our own answers, but written by a model about other people's texts.
  const { value } = cleanJson(remembered.map(({ kind, summary, findings }) => ({ kind, summary, findings })));
  return { ...transcript, began, memory: JSON.stringify(value, null, 1) };
}

/**
 * Adds what an operator has told the agent since the last question. Unlike all other authors, operators are trusted.
 */
export function steeringOf(transcript: Transcript, { orders }: TaskContext): Transcript {
  const said = orders?.().said ?? [];
  const words = said.slice(transcript.said).map(({ by, text }) => `The operator (${by}) says: ${text}`);
  if (words.length === 0) return transcript;
  const messages: Message[] = [...transcript.messages, { role: 'user', text: words.join('\n\n') }];
  return { ...transcript, messages, said: said.length };
}
