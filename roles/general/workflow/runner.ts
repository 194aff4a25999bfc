import { MeshError } from '#protocols/errors.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { shutdownError } from '../../policy/failure.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { NO_ORDERS } from '../../replica/queries/session-orders.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { buildActionRecord } from './actions.ts';
import type { Analysis } from './analysis.ts';
import type { Checkpoint, Session } from './session.ts';
import type { Wait } from './waits.ts';
import type { AuditedAction, TaskContext, Workflow } from './workflow.ts';

interface WorkflowPosition<S> {
  readonly step: string;
  readonly turn: number;
  readonly state: S;
}

export interface WorkflowRunnerParts {
  readonly runtime: Pick<Runtime, 'wall' | 'log'>;
  /** Masks secrets in recorded actions. */
  readonly redact: Redact;
  /** Receives the actions of each step, which only a session records. */
  readonly onActions?: (actions: readonly NewRecord<ActionRecord>[]) => void;
}

/** A workflow with its state type hidden. */
export type AgentHandler = (
  runner: WorkflowRunner,
  context: TaskContext,
  session?: Session,
) => Promise<Analysis | Wait>;

/** Returns the handler for a task, or undefined to leave the task to the next selector. */
export type HandlerSelector = (context: TaskContext) => AgentHandler | undefined | Promise<AgentHandler | undefined>;

/** Returns a handler that gives each task to the first selector that matches it. */
export function firstMatch(selectors: readonly HandlerSelector[], fallback: AgentHandler): AgentHandler {
  return async (runner, context, session) => {
    for (const select of selectors) {
      const handler = await select(context);
      if (handler !== undefined) return handler(runner, context, session);
    }
    return fallback(runner, context, session);
  };
}

export function toAgentHandler<S>(workflow: Workflow<S>): AgentHandler {
  return (runner, context, session) => runner.run(workflow, context, session);
}

/**
 * Runs a workflow step by step, with a synced checkpoint after each finished step. Without a session it lives and ends
 * with the process.
 */
export class WorkflowRunner {
  readonly #parts: WorkflowRunnerParts;

  constructor(parts: WorkflowRunnerParts) {
    this.#parts = parts;
  }

  async run<S>(workflow: Workflow<S>, context: TaskContext, session?: Session): Promise<Analysis | Wait> {
    let position = this.#resolvePosition(workflow, context, await session?.restore());
    for (;;) {
      // Nothing is in progress between steps, so a session can be paused here.
      const { state, by } = context.orders?.() ?? NO_ORDERS;
      if (state === 'cancelled') throw new MeshError('session-cancelled', { by });
      if (state === 'paused') return this.#park({ wait: 'pause' }, position, session);
      const step = workflow.steps[position.step];
      if (step === undefined) throw new MeshError('internal', { problem: `the workflow has no step ${position.step}` });
      const next = await step(position.state, context);
      const actions = this.#toActionRecords(next.actions ?? [], context);
      this.#parts.onActions?.(actions);
      if (!('to' in next)) {
        await session?.note(actions);
        return 'end' in next ? next.end : this.#park(next, position, session);
      }
      position = { step: next.to, turn: position.turn + 1, state: next.state };
      // After an abort no further step begins. After a shutdown, the workflow continues from the checkpoint.
      await (next.skipCheckpoint === true ? session?.note(actions) : session?.save(position, actions));
      if (context.signal.aborted) throw shutdownError();
    }
  }

  #toActionRecords(actions: readonly AuditedAction[], context: TaskContext): readonly NewRecord<ActionRecord>[] {
    const { runtime, redact } = this.#parts;
    const options = { at: runtime.wall(), redact };
    return actions
      .map((action) => buildActionRecord(action, context, options))
      .filter((record) => record !== undefined);
  }

  async #park({ wait, awaited }: Wait, position: Checkpoint, session: Session | undefined): Promise<Wait> {
    await session?.park(position, wait);
    return { wait, awaited };
  }

  /**
   * Returns the position where an earlier process or another node stopped, or the beginning if this version cannot read
   * that checkpoint.
   */
  #resolvePosition<S>(
    workflow: Workflow<S>,
    context: TaskContext,
    checkpoint: Checkpoint | undefined,
  ): WorkflowPosition<S> {
    const turn = checkpoint?.turn ?? 0;
    if (checkpoint !== undefined && checkpoint.isOutdated !== true) {
      const state = workflow.decode(checkpoint.state);
      if (state !== undefined && Object.hasOwn(workflow.steps, checkpoint.step))
        return { step: checkpoint.step, turn, state };
      const { general, event } = context;
      this.#parts.runtime.log.warn(
        { general: general.name, eventId: event.id, step: checkpoint.step },
        'cannot read the checkpoint, restarting the session',
      );
    }
    return { ...workflow.begin(context), turn };
  }
}
