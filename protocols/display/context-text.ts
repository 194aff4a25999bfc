import { plural } from '#lib/plural.ts';
import type { AssumedContext, ContextFull } from '../work/context-window.ts';

export const TOKEN_RATE_FIX = 'Raise the limit of tokens per minute at the provider, or use a model with a higher one.';

interface PlacedContext extends AssumedContext {
  /** Where the user edits the settings, if that is known. */
  readonly place?: string;
}

export function describeAssumedContext({ model, tokens, isRateLimit, place = 'mindmesh.yaml' }: PlacedContext): {
  problem: string;
  fix: string;
} {
  if (isRateLimit) {
    const problem = `the provider allows ${tokens} tokens per minute for ${model}, so requests are limited to that size`;
    return { problem, fix: TOKEN_RATE_FIX };
  }
  const name = JSON.stringify(model.slice(model.indexOf('/') + 1));
  return {
    problem: `the context window of ${model} is unknown, so ${tokens} tokens are assumed`,
    fix: `Add { name: ${name}, context: TOKENS } to model.catalog in ${place}.`,
  };
}

/** Returns sentences on what a full context window meant for a task. */
export function describeContextFull({ removed = 0, toolsEnded, isSplit, assumed }: ContextFull): string {
  const effects = [
    ...(isSplit ? ['the diff was split into batches'] : []),
    ...(removed > 0 ? [`${plural(removed, 'earlier tool result was', 'earlier tool results were')} removed`] : []),
    ...(toolsEnded ? ['the model had to answer without further tool calls'] : []),
  ];
  const what = `The model’s context window was full${effects.length === 0 ? '' : `: ${effects.join(', and ')}`}.`;
  return assumed === undefined ? what : `${what} ${formatAssumedContext(assumed)}`;
}

/** Returns the problem and its fix as sentences. */
export function formatAssumedContext(assumed: PlacedContext): string {
  const { problem, fix } = describeAssumedContext(assumed);
  return `${problem.charAt(0).toUpperCase()}${problem.slice(1)}. ${fix}`;
}
