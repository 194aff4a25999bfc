import * as z from 'zod';

/**
 * Shown in place of the recorded state of open work. paused: by a person · waiting: for a service, a budget or an
 * offline node; it continues automatically.
 */
export const HoldSchema = z.enum(['paused', 'waiting']);
export type Hold = z.infer<typeof HoldSchema>;
