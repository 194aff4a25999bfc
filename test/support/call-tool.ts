import { locateEvent, type ToolContext } from '../../agents/context/task/tool-context.ts';
import { type BuiltInToolName, TOOLS } from '../../agents/runtime/tools/tools.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import { buildRepositoryEvent } from '../../roles/orchestrator/schedules/repository-event.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { meshEvent } from '../fakes/events.ts';
import { type ContextFields, gatePorts } from './gate-ports.ts';

export function campaignEventOf(repository: string, time = meshEvent({}).time): MeshEvent {
  const campaign = { general: 'any-general', title: 'Any', repositories: [repository] };
  return buildRepositoryEvent(meshEvent({ time }), campaign, repository);
}

export function toToolContext(event: MeshEvent, parts: ContextFields): ToolContext {
  const by = { general: 'any-general', cluster: 'test' };
  const { signal } = new AbortController();
  return {
    ...locateEvent(event),
    labels: [],
    by,
    redact: maskSecrets,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    signal,
    ...gatePorts(parts),
  };
}

/** Returns a function that calls a read tool in a task for this event, and returns what the model gets. */
export function bindToolCalls(event: MeshEvent, parts: ContextFields) {
  return async (tool: BuiltInToolName, args: object = {}): Promise<string> => {
    const checked = TOOLS[tool].check(JSON.stringify(args));
    if (!checked.ok) return `Refused: ${checked.problem}`;
    const outcome = await checked.run(toToolContext(event, parts));
    return 'text' in outcome ? outcome.text : `Refused: ${'refusal' in outcome && outcome.refusal}`;
  };
}

export function listNumbers(result: string): number[] {
  return [...result.matchAll(/^#(\d+) /gm)].map(([, number]) => Number(number));
}
