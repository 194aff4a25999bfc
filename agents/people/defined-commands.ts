import { formatDetailsHint } from '#protocols/display/details-hint.ts';
import { formatWithheldReason } from '#protocols/display/explain-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { ProposalNote } from '#protocols/work/proposal.ts';
import type { DefinedCommand } from '#protocols/work/triggers.ts';
import { listCommandWords } from '#roles/policy/commands.ts';
import type { Task } from '#roles/replica/tables/event-history.ts';
import { isNoReply } from '../context/prompts/reply.ts';
import { type DecidedComment, describeNoAgent } from './ineffective-commands.ts';

const PROPOSAL_TEXTS: Readonly<Record<ProposalNote['outcome'], string>> = {
  opened: 'opened',
  updated: 'updated',
  kept: 'has nothing to add to',
  declined: 'opened nothing, because the same proposal was closed:',
};

/** Returns the commands of Markdown generals in a comment; none unless its author has write permission. */
export function listUsedCommands({ event, distribution: { commands = [] } }: DecidedComment): DefinedCommand[] {
  const words = listCommandWords(event);
  return commands.filter(({ name }) => words.includes(name));
}

/** Explains why a command has no task; undefined if it has one. */
export function explainUnstarted({ name, general }: DefinedCommand, { event, distribution }: DecidedComment) {
  const { slots, waiting, withheld = [] } = distribution;
  const isOwn = (each: { readonly general: string }) => each.general === general;
  if (slots.some(isOwn)) return undefined;
  if (waiting.some(isOwn)) return describeNoAgent(name, event, true);
  const obstacle = withheld.find(isOwn);
  return obstacle === undefined
    ? `\`/mindmesh ${name}\` is not available here: its automation is for other repositories, labels or kinds of comment.`
    : `\`/mindmesh ${name}\` was not started, because ${formatWithheldReason(obstacle)}. Comment again later.`;
}

/** Reports the end of a command's task; undefined if it has not ended, or the general has replied itself. */
export function describeOutcome(
  name: string,
  { state, done, effects }: Task,
  { id, data }: MeshEvent,
): string | undefined {
  const command = `\`/mindmesh ${name}\``;
  const hint = formatDetailsHint(id);
  if (state === 'dead') return `${command} failed or was cancelled. ${hint}`;
  const here = effects.filter(({ target }) => target.number === (data.issue ?? data.pullRequest)?.number);
  if (done === undefined || here.some(({ kind }) => ['comment', 'reply', 'review'].includes(kind))) return undefined;
  const { proposal, incomplete, answer, chat } = done.result;
  const caveat = incomplete && `${command} did not finish, because ${formatCause(incomplete)}. ${hint}`;
  if (proposal !== undefined) {
    const issue = proposal.subject.replace(/^.*#/, '#');
    return `${command} ${PROPOSAL_TEXTS[proposal.outcome]} ${issue}. ${caveat ?? ''}`.trimEnd();
  }
  if (caveat !== undefined) return caveat;
  if (!getAnswerer(done.result).judges) return `${command} was skipped. ${hint}`;
  if (chat !== undefined) return `${command} has finished. Its answer is for the chat, and is not posted here.`;
  if (effects.some(({ kind }) => kind === 'label')) return `${command} has set labels.`;
  const isSilent = isNoReply(answer) && answer.findings.length === 0;
  return isSilent ? `${command} has nothing to report.` : `${command} has finished, and posted nothing. ${hint}`;
}
