import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler, HandlerSelector } from '#roles/general/workflow/runner.ts';
import { isEventPaused } from '#roles/policy/definitions/pause.ts';
import type { RepositoryNames } from '#roles/ports/forge/forge.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { isDevelopmentTrigger } from './handler.ts';
import { endProgress } from './progress.ts';

/**
 * Builds an issue under the names that its repository and default branch have now, because it may have waited for days.
 * Approvals, waivers and pauses are then checked against the current name too.
 */
export function selectIssueBuild(build: AgentHandler, parts: AgentParts): HandlerSelector {
  const handler: AgentHandler = async (runner, context, session) => {
    const { repository } = context.event;
    const names = await parts.forge?.names?.({ repository }, context.signal);
    const event = names === undefined ? context.event : withNames(context.event, names);
    if (event.repository === repository || !isEventPaused(parts.sets?.current()?.definitions, event))
      return build(runner, { ...context, event }, session);
    const text = `Skipped: the repository is now ${event.repository}, which is paused.`;
    await endProgress(text, context, parts);
    return createNoteAnalysis(text);
  };
  return (context) =>
    hasTrait(context.general.name, 'develops') && isDevelopmentTrigger(context) ? handler : undefined;
}

/** The subject keeps the first name (W1). */
function withNames(event: MeshEvent, { repository, defaultBranch }: RepositoryNames): MeshEvent {
  const data = { ...event.data, defaultBranch };
  if (repository.toLowerCase() === event.repository.toLowerCase()) return { ...event, data };
  return { ...event, repository, data: { ...data, knownAs: data.knownAs ?? event.repository } };
}
