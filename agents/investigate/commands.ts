import { type ForgeCommand, parseForgeCommand } from '#protocols/work/thread-command.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { HandlerSelector } from '#roles/general/workflow/runner.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { canRunCommand } from '#roles/policy/thread-commands.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { createStepContext } from '../context/task/step-context.ts';
import { revertChange } from '../runtime/outputs/release/revert-change.ts';
import { type IssueOutcome, openRequestedIssue } from './issue.ts';
import type { InvestigatorParts } from './parts.ts';

/** Selects the commands `revert` and `issue`. Their effects have shared keys, so a repeat writes nothing more (T15). */
export function selectForgeCommand(parts: InvestigatorParts): HandlerSelector {
  return ({ event }) => {
    const command = parseForgeCommand(event);
    return command && (async (_runner, context) => toAnalysis(await runCommand(command, context, parts)));
  };
}

function toAnalysis({ text, opened }: IssueOutcome): Analysis {
  const note = createNoteAnalysis(text);
  if (opened === undefined) return { ...note, incomplete: { state: 'not-done', cause: 'refused' } };
  return { ...note, answer: { ...note.answer, data: opened } };
}

async function runCommand(
  command: ForgeCommand,
  context: TaskContext,
  parts: InvestigatorParts,
): Promise<IssueOutcome> {
  const { self, forge, effects, redact } = parts;
  const { assignment, event, signal } = context;
  const { name, repository } = command;
  if (forge === undefined || assignment === undefined || !canRunCommand(self, command))
    return { text: `${self.name} may not write to ${repository}. Check its settings effects and alerts.` };
  const { event: alert, tasks } = await loadEventHistory(command.eventId, parts);
  const result = tasks.find(({ slot }) => slot === command.slot)?.done?.result;
  if (alert === undefined || result === undefined)
    return { text: `The diagnosis has not reached ${self.name} yet. Send the command again.` };
  if (name === 'issue') return openRequestedIssue(result, createStepContext({ ...context, event: alert }, parts));

  const { verdict, suspect } = result.change ?? {};
  if (verdict !== 'suspect' || suspect?.repository !== repository)
    return { text: `The diagnosis names no suspect in ${repository}. If you know the cause, revert it on the forge.` };
  const change = suspect.number === undefined ? { commit: suspect.sha } : { pullRequest: suspect.number };
  const reason = `${event.actor} requested this revert, because the diagnosis of the alert ${alert.data.alert?.name} (${alert.id}) names this change as the suspect.`;
  const origin = { eventId: assignment.eventId, slot: assignment.slot, hops: event.hops + 1 };
  const email = parts.addressesOf?.(repository).commitEmail('mindmesh');
  const request = { repository, change, reason, at: event.time };
  const outcome = await revertChange(request, { forge, effects, origin, email, redact, signal });
  if ('refusal' in outcome) return { text: outcome.refusal };
  const { url, number, isNew, warnings } = outcome.opened;
  const what = suspect.number === undefined ? suspect.sha.slice(0, 7) : `#${suspect.number}`;
  const lines = [
    `${isNew ? 'Opened' : 'Already open'}: ${url} reverts ${what} of ${repository}. A person must merge it.`,
    ...(suspect.caveat === undefined ? [] : [`The diagnosis has a caveat: ${suspect.caveat}.`]),
    ...warnings,
  ];
  return { text: lines.join('\n'), opened: { url, number } };
}
