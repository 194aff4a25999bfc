import { sleep } from '#lib/sleep.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { SourceRequest } from '#protocols/wire/source-frames.ts';
import { mayReadCode } from '#roles/policy/allowed-tools.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { findLastNode, isEnded } from '#roles/replica/tables/event-history.ts';
import type { ToolRefusal } from '../../context/task/tool-refusal.ts';

export interface Investigation {
  readonly event: MeshEvent;
  readonly general: string;
}

/** A request may overtake the records that assign its task. */
export const ASSIGNMENT_WAIT_MS = 10_000;
const POLL_MS = 250;

/** Returns the open investigation or question that this node's logs assign to the caller. Nothing in the request is believed. */
export async function findInvestigation(
  { eventId, slot }: SourceRequest,
  caller: PeerId,
  signal: AbortSignal,
  parts: EventHistoryParts & { readonly runtime: Runtime },
): Promise<Investigation | ToolRefusal> {
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const { event, tasks } = await loadEventHistory(eventId, parts);
    const task = tasks.find((each) => each.slot === slot);
    const isOtherEvent = event !== undefined && !mayReadCode(event);
    if (isOtherEvent || (task !== undefined && !hasTrait(task.general, 'investigates-alerts')))
      return { refusal: "code is served only to the triage general, for a firing alert or an operator's question." };
    if (event !== undefined && task !== undefined && !isEnded(task) && findLastNode(task) === caller)
      return { event, general: task.general };
    // An ended task is awaited too, because an operator may just have retried it.
    if (waitedMs >= ASSIGNMENT_WAIT_MS)
      return {
        refusal:
          'the node with the forge credential has no record that this investigation is open and runs on your node. Its logs may lag: try again.',
      };
    await sleep(parts.runtime, POLL_MS, signal);
    signal.throwIfAborted();
  }
}
