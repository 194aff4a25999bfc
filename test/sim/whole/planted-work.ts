import { describeFallback, toFallbackReason } from '../../../agents/runtime/rules/offline-rules.ts';
import { TaskStats } from '../../../roles/general/tasks/stats.ts';
import { createNoteAnalysis } from '../../../roles/general/workflow/analysis.ts';
import { WorkflowRunner } from '../../../roles/general/workflow/runner.ts';
import { TaskStore } from '../../../roles/orchestrator/task/store.ts';
import type { Plant } from './plants.ts';
import { troubleLog } from './sim-runtime.ts';

/** No port leads to these bugs, so each replaces a method for all nodes of the thread. */
const PATCHES: Partial<Record<Plant, () => () => void>> = {
  'no backoff': () =>
    patch(TaskStore.prototype, 'setState', (real, _store, entry, state) =>
      real(entry, state.phase === 'put-off' && !state.isPostponed ? { ...state, phase: 'waiting' } : state),
    ),
  'done without an answer': () =>
    patch(WorkflowRunner.prototype, 'run', (real, _runner, workflow, context, session) =>
      real(workflow, context, session).catch((error: unknown) => ({
        ...createNoteAnalysis('Not answered.'),
        ...describeFallback(toFallbackReason(error, context, { log: troubleLog(() => {}) })),
      })),
    ),
  'failures never expire': () => {
    const worst = new Map<TaskStats, Record<string, number>>();
    return patch(TaskStats.prototype, 'of', (real, stats, general) => {
      const rates = worst.get(stats) ?? {};
      const failureRate = Math.max(rates[general] ?? 0, real(general).failureRate);
      worst.set(stats, { ...rates, [general]: failureRate });
      return { ...real(general), failureRate };
    });
  },
  'tried tasks are overtaken': () =>
    patch(TaskStore.prototype, 'waitingBefore', (real, _store, entry) =>
      [...real(entry)].filter(({ state }) => state.attempts === 0 && state.handedBack.size === 0),
    ),
};

/** Plants a bug in the handling of failed work, until the returned function is called. */
export function plantInWork(plant: Plant | undefined): () => void {
  return (plant && PATCHES[plant]?.()) ?? (() => {});
}

type Method<F> = F extends (...args: infer A) => infer R ? (...args: A) => R : never;

function patch<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  replace: (real: Method<T[K]>, self: T, ...args: Parameters<Method<T[K]>>) => ReturnType<Method<T[K]>>,
): () => void {
  const real = prototype[name] as Method<T[K]>;
  Reflect.set(prototype, name, function (this: T, ...args: Parameters<Method<T[K]>>) {
    return replace(real.bind(this) as Method<T[K]>, this, ...args);
  });
  return () => Reflect.set(prototype, name, real);
}
