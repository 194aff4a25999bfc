import { BoundedMap } from '#lib/bounded-map.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import type { AppliedSet } from '../../ports/applied-definitions.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { AppliedGenerals } from '../offers/applied-generals.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import { type InboxTask, taskKey } from './inbox.ts';

export interface ScreeningParts {
  readonly runtime: Pick<Runtime, 'log'>;
  readonly applied?: Pick<AppliedGenerals, 'chooseSet' | 'isPaused'>;
  /** Finds out whether a task would end without calling its general's service. It only reads. Default: none would. */
  readonly skipsService?: (context: TaskContext, set?: AppliedSet) => Promise<boolean>;
}

type Task = Pick<InboxTask, 'eventId' | 'slot' | 'general' | 'event' | 'team' | 'actorPermission' | 'definitions'>;

const MAX_REMEMBERED_TASKS = 10_000;

/** Decides whether a task concerns a general before the task waits for the general's service (W4). */
export class Screening {
  readonly #parts: ScreeningParts;
  /** A task that waits is offered again and again, which must not cost requests to the forge. */
  readonly #needsService = new BoundedMap<string, true>(MAX_REMEMBERED_TASKS);

  constructor(parts: ScreeningParts) {
    this.#parts = parts;
  }

  /** Whether the general has a service that the task will not call. False if that cannot be found out now. */
  async isExempt(task: Task, general: OfferedGeneral | undefined): Promise<boolean> {
    const { applied, skipsService, runtime } = this.#parts;
    const { eventId, slot, event, team, actorPermission } = task;
    if (general?.endpoint === undefined) return false;
    if (applied?.isPaused(event)) return true;
    if (skipsService === undefined || this.#needsService.has(taskKey(task))) return false;
    const assignment = { eventId, slot, attempt: 1, isRepeat: false };
    const context = { general, event, team, actorPermission, assignment, signal: new AbortController().signal };
    try {
      const isExempt = await skipsService(context, applied?.chooseSet(task));
      if (!isExempt) this.#needsService.set(taskKey(task), true);
      return isExempt;
    } catch (error) {
      // The execution meets the same error, and records it.
      runtime.log.debug({ eventId, slot, problem: errorMessage(error) }, 'cannot screen a task');
      return false;
    }
  }
}
