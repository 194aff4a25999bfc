import { formatCause } from '../../../../protocols/work/incomplete.ts';
import { getQuestionText } from '../../../../protocols/work/question.ts';
import type { Incomplete } from '../../../../protocols/work/result.ts';
import { NO_MODEL } from '../../rules/offline-rules.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import type { AgentHandler } from '../../workflow/runner.ts';
import { isWait } from '../../workflow/waits.ts';

/** Wraps a tool loop so that a question which no model answered is not done: fixed rules cannot answer one. */
export function withoutRuleAnswers(loop: AgentHandler): AgentHandler {
  return async (runner, context, session) => {
    const analysis = await loop(runner, context, session);
    const isAnswered = isWait(analysis) || analysis.engine === 'model';
    return isAnswered || getQuestionText(context.event) === undefined ? analysis : toUnanswered(analysis);
  };
}

function toUnanswered({ degraded, ...analysis }: Analysis): Analysis {
  const given = analysis.incomplete?.cause;
  const cause = degraded === NO_MODEL ? 'no-model' : given === 'size' ? 'limits' : (given ?? 'declined');
  const problem = degraded !== undefined && degraded !== NO_MODEL && { problem: degraded };
  const incomplete: Incomplete = { state: 'not-done', cause, ...problem };
  const summary = `Not answered, because ${formatCause(incomplete)}.`;
  return { ...analysis, answer: { summary, findings: [], recommendations: [], confidence: 0 }, incomplete };
}
