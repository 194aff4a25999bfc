import type { HandlerParts } from '#agents/handlers.ts';
import { TrialServer } from '#agents/try/trial-server.ts';
import { createScheduleEvent } from '#roles/orchestrator/routing/definitions/when.ts';
import { canAccept } from '#roles/policy/pressure.ts';
import type { Core } from './core.ts';
import { isGeneralPermitted } from './orgs/org-nodes.ts';

/** Must be called before the mesh starts. */
export function composeTrialServer(core: Core, handlerParts: HandlerParts): TrialServer {
  const { mesh, card, runtime, definitions, pressure } = core;
  return new TrialServer({
    mesh,
    handlerParts,
    findWriterRefusal: (caller) => definitions.findWriterRefusal(caller),
    mayRun: (general) => isGeneralPermitted(core, general),
    mayAccept: () => core.isReady() && canAccept(pressure.now),
    createScheduleEvent: (general) => createScheduleEvent(general, card.org, runtime.wall()),
  });
}
