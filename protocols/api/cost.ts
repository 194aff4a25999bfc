import * as z from 'zod';

export const CostSchema = z.object({
  tokens: z.int(),
  /** Billionths of a US dollar. */
  nanoUsd: z.int(),
  /** A model without a price was used, so the amount is a lower bound. */
  isUnpriced: z.boolean(),
});
