import * as z from 'zod';
import type { Effect } from '../../ports/effects.ts';
import type { ToolSpec } from '../../ports/model.ts';
import type { ToolContext } from '../context/tool-context.ts';

/** A visible effect; the code that performs it adds its name. */
export type Intent = Pick<Effect, 'kind' | 'target' | 'body'>;

/** Result of a call: text for the model, or an effect. The model also gets the `refusal`. */
type ToolOutcome = TextResult | { readonly intent: Intent } | { readonly refusal: string };

export interface TextResult {
  readonly text: string;
}

/** A tool that an agent may call. */
export interface Tool {
  readonly access: 'read' | 'write';
  readonly spec: Omit<ToolSpec, 'name'>;
  /** Validates the arguments as written by the model. Nothing runs yet. */
  check(raw: string): ValidatedCall;
}

type ValidatedCall =
  | { readonly ok: true; readonly run: (toolContext: ToolContext) => Promise<ToolOutcome> }
  | { readonly ok: false; readonly problem: string };

/** Maximum characters of the arguments. */
const MAX_ARGUMENT_CHARS = 64 * 1024;

export interface ToolOptions<A> {
  readonly access: 'read' | 'write';
  readonly description: string;
  readonly arguments: z.ZodType<A>;
  readonly run: (args: A, toolContext: ToolContext) => Promise<ToolOutcome>;
}

export function defineTool<A>({ access, description, arguments: schema, run }: ToolOptions<A>): Tool {
  const { $schema: _, ...parameters } = z.toJSONSchema(schema);
  return {
    access,
    spec: { description, parameters },
    check: (raw) => {
      const json = parseArguments(raw);
      if (json === undefined) return { ok: false, problem: 'the arguments are not a JSON object' };
      const args = schema.safeParse(json);
      if (!args.success) return { ok: false, problem: z.prettifyError(args.error) };
      return { ok: true, run: (toolContext) => run(args.data, toolContext) };
    },
  };
}

/** Parses the arguments. Many models send an empty text instead of an empty object. */
function parseArguments(raw: string): object | undefined {
  if (raw.length > MAX_ARGUMENT_CHARS) return undefined;
  try {
    const json: unknown = JSON.parse(raw.trim() === '' ? '{}' : raw);
    return typeof json === 'object' && json !== null && !Array.isArray(json) ? json : undefined;
  } catch {
    return undefined;
  }
}
