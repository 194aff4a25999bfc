import * as z from 'zod';
import { listOf, TYPE_HINTS } from '#protocols/settings/type-hints.ts';
import { tokenCount } from '#protocols/settings/values.ts';

const price = z.number().nonnegative().optional();

export const pricesSchema = z.strictObject({
  input: price.describe(
    'US dollars per million input tokens. Default: the price in the model catalog. With 0, costs are not counted.',
  ),
  output: price.describe('US dollars per million output tokens. Default: the price in the model catalog.'),
  cachedInput: price.describe(
    'US dollars per million input tokens that the provider read from its cache. Default: `input`, if that is set.',
  ),
  cacheWrite: price.describe(
    'US dollars per million input tokens that the provider wrote to its cache. Default: `input`, if that is set.',
  ),
});

const tokens = tokenCount(z.int().positive()).optional();
const day = z.iso.date('is not a date like 2027-01-14').optional();

export const catalogSchema = listOf(
  z
    .strictObject({
      name: z.string().min(1),
      context: tokens,
      maxOutput: tokens,
      prices: pricesSchema.extend({ input: z.number().nonnegative(), output: z.number().nonnegative() }).optional(),
      accepts: listOf(z.enum(['tools', 'temperature', 'effort', 'pictures', 'structured'])).optional(),
      reasons: z.boolean().optional(),
      shutdownDate: day,
      successor: z.string().min(1).optional(),
    })
    .register(TYPE_HINTS, {
      takes: '{name, context, maxOutput, prices, accepts, reasons, shutdownDate, successor}, all but the name optional',
    }),
)
  .default([])
  .describe('Additions to and overrides of the built-in model catalog (docs/models.md). `*` in a name is a wildcard.');
