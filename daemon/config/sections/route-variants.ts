import * as z from 'zod';
import { listOf } from '../../../protocols/settings/type-hints.ts';
import { RouteStrategySchema } from '../../../protocols/work/dispatch.ts';

/** Each further variant makes every comparison need more subjects. */
const MAX_VARIANTS = 8;

export function createVariantsSchema(generalNameSchema: z.ZodType<string, string>) {
  const variant = z.strictObject({
    name: z
      .string()
      .regex(/^[\w.-]{1,63}$/, 'is not a valid name of a variant: use letters, digits, . _ -, at most 63')
      .describe('Shown by explain and experiments.'),
    weight: z.int().min(1).max(1_000).default(1).describe('Its share of the subjects, relative to the other weights.'),
    generals: listOf(generalNameSchema).exactOptional().describe('Default: those of the route.'),
    strategy: RouteStrategySchema.exactOptional().describe('Default: that of the route.'),
    model: z
      .string()
      .regex(/^[^/\s]{1,63}\/\S{1,200}$/, 'is not a model of a provider, like openai/gpt-6-luna')
      .exactOptional()
      .describe(
        '`PROVIDER/MODEL`: the only model that its generals ask. Tasks go only to nodes that have it in `model`. Default: the models of the node.',
      ),
  });
  return listOf(variant)
    .refine(({ length }) => length >= 2 && length <= MAX_VARIANTS, `needs 2 to ${MAX_VARIANTS} variants`)
    .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'has two variants with the same name')
    .exactOptional()
    .describe(
      'Splits the subjects of the route between these variants, which `mindmesh experiments` compares with the first (docs/outcomes.md).',
    );
}
