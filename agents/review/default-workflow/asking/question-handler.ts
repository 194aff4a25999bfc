import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { getQuestionText } from '#protocols/work/question.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';

/** Wraps a workflow to mark a question as not done if no model answered it. Fixed rules cannot answer questions. */
export function withoutRuleAnswers(loop: AgentHandler): AgentHandler {
  return async (runner, context, session) => {
    const analysis = await loop(runner, context, session);
    const isAnswered = isWait(analysis) || getAnswerer(analysis).judges;
    return isAnswered || getQuestionText(context.event) === undefined ? analysis : toUnanswered(analysis);
  };
}

function toUnanswered({ degraded, degradedCause, ...analysis }: Analysis): Analysis {
  const given = analysis.incomplete?.cause;
  const incomplete: Incomplete =
    degradedCause === undefined
      ? { state: 'not-done', cause: given === 'size' ? 'limits' : (given ?? 'declined'), problem: degraded }
      : { state: 'not-done', cause: degradedCause };
  const summary = `Not answered, because ${formatCause(incomplete)}.`;
  return { ...analysis, answer: { summary, findings: [], recommendations: [], confidence: 0 }, incomplete };
}
