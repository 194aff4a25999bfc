import { hasCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { THREAD_COMMANDS, type ThreadCommand } from '#protocols/work/thread-command.ts';
import type { Mention } from '#roles/ports/chat-mentions.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { buildCommandId, createCommandEvent } from '../../incidents/commands.ts';
import type { AskParts } from '../ask.ts';
import { digestHalf } from '../conversation.ts';
import type { AskingChannel, Refusal } from './gate.ts';
import { findAlert } from './thread.ts';

const PURPOSES: Readonly<Record<ThreadCommand, string>> = {
  revert: 'opens a pull request that reverts the suspect change. A person merges it.',
  issue: 'opens an issue with the current diagnosis.',
  investigate: 'investigates the most severe alert that fires.',
};

/** A command is the whole text that a person typed, so "should we revert?" is a question (T15). */
export function parseCommand({ text }: Mention): ThreadCommand | 'help' | undefined {
  const word = /^[\s,:]*([a-z]+)[.!]?$/i.exec(text)?.[1]?.toLowerCase();
  return word === 'help' ? word : THREAD_COMMANDS.find((name) => name === word);
}

export function formatHelp({ commands }: AskingChannel): string {
  return [
    'Mention me with a question, and I answer in its thread. To choose who answers, begin it with cluster:NAME or general:NAME.',
    commands.length === 0
      ? 'This channel allows no commands.'
      : 'In the thread of an alert that I posted, mention me with only one of these words:',
    ...commands.map((name) => `• ${name} ${PURPOSES[name]}`),
  ].join('\n');
}

/** Returns the event of a command that Slack has delivered before. */
export async function findStoredCommand(mention: Mention, parts: AskParts): Promise<MeshEvent | undefined> {
  const name = parseCommand(mention);
  if (name === undefined || name === 'help') return undefined;
  return (await loadEventHistory(buildCommandId(name, digestHalf(mention.channel, mention.id), true), parts)).event;
}

/** Returns the event of a command, or undefined if the mention is a question. */
export async function prepareCommand(
  mention: Mention,
  { entry, commands, labels }: AskingChannel,
  self: NodeCard,
  parts: AskParts & { describeAuthor(): Promise<string> },
): Promise<MeshEvent | Refusal | undefined> {
  const name = parseCommand(mention);
  if (name === undefined || name === 'help') return undefined;
  const { channel, root, id: message } = mention;
  const alert = root === message ? undefined : (await findAlert(mention, parts))?.event;
  // Below the alert of another tool, the word is a good question.
  if (alert === undefined && name === 'investigate' && root !== message) return undefined;
  if (alert === undefined) return { hint: `Send ${name} in the thread of an alert that mindmesh has posted.` };
  if (!commands.includes(name))
    return { hint: `This channel does not allow ${name}. Whoever runs mindmesh can add it to the channel’s commands.` };
  if (mention.isEdited) return { hint: `An edited message is no command. Send ${name} as a new message.` };
  const request = { name, labels, unique: digestHalf(channel, message), thread: { entry, channel, root, message } };
  try {
    return await createCommandEvent({ ...request, by: await parts.describeAuthor() }, alert, self, parts);
  } catch (error) {
    if (!hasCode(error, 'command-refused')) throw error;
    return { hint: `Nothing was done, because ${error.facts.problem}. ${error.fix}` };
  }
}
