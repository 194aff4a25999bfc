import type { EvalCaseView, EvalView } from '#protocols/api/eval.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { buildEvalEvent, type EvalEvent, type EvalSet } from './cases.ts';
import { judgeAnswer } from './judge.ts';

export interface EvalParts {
  /** Shared events, by the name that sets use. */
  readonly events: Readonly<Record<string, EvalEvent>>;
  readonly answer: (event: MeshEvent) => Promise<Analysis>;
}

/** Runs all cases of a general's set in order. */
export async function evaluate(
  { manifest, set }: { readonly manifest: Manifest; readonly set: EvalSet },
  { events, answer }: EvalParts,
): Promise<EvalView> {
  const cases: EvalCaseView[] = [];
  for (const [number, { id, event, expect }] of set.cases.entries()) {
    const facts = typeof event === 'string' ? events[event] : event;
    if (facts === undefined) {
      cases.push({ ...NO_ANSWER, id, problems: [`unknown event ${String(event)}`] });
      continue;
    }
    try {
      const { answer: actual, engine, usage } = await answer(buildEvalEvent(facts, number));
      const problems = judgeAnswer(actual, expect, manifest);
      cases.push({ id, passed: problems.length === 0, problems, engine, ...usage });
    } catch (error) {
      cases.push({ ...NO_ANSWER, id, problems: [errorMessage(error)] });
    }
  }
  const passed = cases.filter((each) => each.passed).length;
  const { name, endpoint } = manifest;
  // No rules answer in place of a service that fails.
  const isByModel = endpoint !== undefined || cases.every((each) => getAnswerer(each).judges);
  const passMark = isByModel ? set.pass.model : set.pass.offlineRules;
  return {
    general: name,
    ...(endpoint && { endpoint }),
    passed,
    passMark,
    ok: passed >= passMark * cases.length,
    cases,
  };
}

const NO_ANSWER = {
  passed: false,
  engine: 'offline-rules',
  promptTokens: 0,
  completionTokens: 0,
  costUsd: 0,
} as const;
