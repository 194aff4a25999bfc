import * as z from 'zod';
import { isObject, type JsonObject, parseJson } from '#lib/json.ts';
import { omitNulls } from '#protocols/omit-nulls.ts';
import type { CodePlace } from '#protocols/work/code-place.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import type { Effect } from '#roles/ports/effects.ts';
import type { ToolSpec } from '#roles/ports/models/model.ts';
import type { ToolContext } from '../task/tool-context.ts';
import type { ReadOutcome, ToolRefusal } from '../task/tool-refusal.ts';

/** A visible effect; the code that performs it adds its name. */
export type Intent = Pick<Effect, 'kind' | 'target' | 'body'>;

/** Result of a call: text for the model, or an effect. The model also gets the `refusal`. */
export type ToolOutcome = TextResult | { readonly intent: Intent } | ToolRefusal;

export interface TextResult extends ReadOutcome {
  readonly text: string;
  /** The call changed something, so the model gets its result even if the context window is full. */
  readonly wrote?: boolean;
  /** The lines of the repository that the text shows. */
  readonly places?: readonly CodePlace[];
  /** What the text says, for workflows. It stays with the result in the transcript. */
  readonly fields?: unknown;
  /** Called if the model gets the text. */
  readonly onShown?: () => void;
}

/** A tool that an agent may call. */
export interface Tool<C = ToolContext> {
  readonly access: 'read' | 'write';
  readonly spec: Omit<ToolSpec, 'name'>;
  /** Validates the arguments as written by the model. Nothing runs yet. */
  check(raw: string): ValidatedCall<C>;
}

type ValidatedCall<C> =
  | { readonly ok: true; readonly run: (toolContext: C) => Promise<ToolOutcome> }
  | { readonly ok: false; readonly problem: string };

/** Maximum characters of the arguments. */
const MAX_ARGUMENT_CHARS = 64 * 1024;

export interface ToolOptions<A, C> {
  readonly access: 'read' | 'write';
  readonly description: string;
  readonly arguments: z.ZodType<A>;
  readonly run: (args: A, toolContext: C) => Promise<ToolOutcome>;
}

export function defineTool<A, C = ToolContext>({
  access,
  description,
  arguments: schema,
  run,
}: ToolOptions<A, C>): Tool<C> {
  const { $schema: _, ...parameters } = z.toJSONSchema(schema, access === 'read' ? { override: dropSafetyLimits } : {});
  return {
    access,
    spec: { description, parameters },
    check: (raw) => {
      const json = parseArguments(raw);
      if (json === undefined) return { ok: false, problem: 'the arguments are not a JSON object' };
      const args = schema.safeParse(omitNulls(json, schema));
      if (!args.success) return { ok: false, problem: describeZodError(args.error) };
      return { ok: true, run: (toolContext) => run(args.data, toolContext) };
    },
  };
}

/** Specs are sent in every turn, so they omit the limits that no sensible call reaches. These are still enforced. */
function dropSafetyLimits({ jsonSchema }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  delete jsonSchema.pattern;
  if ((jsonSchema.maxLength ?? 0) >= 500) delete jsonSchema.maxLength;
  if ((jsonSchema.maximum ?? 0) >= 1_000_000) delete jsonSchema.maximum;
}

/** Parses the arguments. Many models send an empty text instead of an empty object. */
export function parseArguments(raw: string): JsonObject | undefined {
  if (raw.length > MAX_ARGUMENT_CHARS) return undefined;
  const json = parseJson(raw.trim() || '{}');
  return isObject(json) ? json : undefined;
}
