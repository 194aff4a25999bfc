import * as z from 'zod';

/** Anthropic lists only 20 models unless it is asked for more. */
export const MAX_LISTED_MODELS = 1_000;

const DaySchema = z
  .string()
  .regex(/^\d{4}-\d\d-\d\d/)
  .transform((time) => time.slice(0, 10))
  .optional()
  .catch(undefined);

/** https://platform.openai.com/docs/api-reference/models/list, https://platform.claude.com/docs/en/api/models/list */
export const ModelListSchema = z.object({
  data: z.array(
    z.object({
      id: z.string(),
      // OpenAI
      shutdown_date: DaySchema,
      // Anthropic
      retires_at: DaySchema,
      max_tokens: z.int().positive().optional().catch(undefined),
    }),
  ),
});
