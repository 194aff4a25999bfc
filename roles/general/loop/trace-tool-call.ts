import { asMeshError } from '../../../protocols/errors.ts';
import type { ToolCall } from '../../ports/models/model.ts';
import type { Wait } from '../workflow/waits.ts';
import type { TaskContext } from '../workflow/workflow.ts';

/**
 * Runs a tool in a span. A call that waits has none: it is made again once it can end.
 * @param isKnown false if the model made up the name, which may then quote the prompt
 */
export async function traceToolCall<R extends Wait | { readonly outcome: string; readonly text: string }>(
  call: ToolCall,
  isKnown: boolean,
  { assignment, tracer }: TaskContext,
  execute: () => Promise<R>,
): Promise<R> {
  const endSpan =
    assignment && tracer?.begin(assignment, { type: 'tool', call: isKnown ? call : { ...call, name: 'unknown' } });
  try {
    const result = await execute();
    if ('outcome' in result)
      endSpan?.({ text: result.text, error: result.outcome === 'done' ? undefined : result.outcome });
    return result;
  } catch (error) {
    endSpan?.({ error: asMeshError(error).code });
    throw error;
  }
}
