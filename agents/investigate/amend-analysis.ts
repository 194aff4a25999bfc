import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import type { AnalysisState } from '../review/default-workflow/state.ts';

/** Changes the analysis of a step that answered, whether it ends the workflow or leaves the answer to be published. */
export async function amendAnalysis<S extends AnalysisState>(
  result: StepResult<S>,
  amend: (analysis: Analysis) => Analysis | Promise<Analysis>,
): Promise<StepResult<S>> {
  if ('end' in result) return { ...result, end: await amend(result.end) };
  if (!('to' in result) || result.state.analysis === undefined) return result;
  return { ...result, state: { ...result.state, analysis: await amend(result.state.analysis) } };
}
