import * as z from 'zod';
import type { Effect } from '../../ports/effects.ts';
import type { ToolSpec } from '../../ports/model.ts';
import type { Site } from '../context/tool-context.ts';

/** A visible effect; the code that performs it adds its name. */
export type Intent = Pick<Effect, 'kind' | 'target' | 'body'>;

/** Result of a call: text for the model, or an effect. The model also gets the `refusal`. */
type Outcome = Told | { readonly intent: Intent } | { readonly refusal: string };

export interface Told {
  readonly text: string;
}

/** A tool that an agent may call. */
export interface Tool {
  readonly access: 'read' | 'write';
  readonly spec: Omit<ToolSpec, 'name'>;
  /** Validates the arguments as written by the model. Nothing runs yet. */
  check(written: string): Checked;
}

type Checked =
  | { readonly ok: true; readonly run: (site: Site) => Promise<Outcome> }
  | { readonly ok: false; readonly problem: string };

/** Maximum characters of the arguments. */
const MOST_CHARS = 64 * 1024;

export interface ToolOptions<A> {
  readonly access: 'read' | 'write';
  readonly description: string;
  readonly arguments: z.ZodType<A>;
  readonly run: (given: A, site: Site) => Promise<Outcome>;
}

export function toolOf<A>({ access, description, arguments: schema, run }: ToolOptions<A>): Tool {
  const { $schema: _, ...parameters } = z.toJSONSchema(schema);
  return {
    access,
    spec: { description, parameters },
    check: (written) => {
      const json = parsed(written);
      if (json === undefined) return { ok: false, problem: 'the arguments are not a JSON object' };
      const given = schema.safeParse(json);
      if (!given.success) return { ok: false, problem: z.prettifyError(given.error) };
      return { ok: true, run: (site) => run(given.data, site) };
    },
  };
}

/** Parses the arguments. Many models send an empty text instead of an empty object. */
function parsed(written: string): object | undefined {
  if (written.length > MOST_CHARS) return undefined;
  try {
    const json: unknown = JSON.parse(written.trim() === '' ? '{}' : written);
    return typeof json === 'object' && json !== null && !Array.isArray(json) ? json : undefined;
  } catch {
    return undefined;
  }
}
