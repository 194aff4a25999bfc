import * as z from 'zod';
import type { Slack } from './slack.ts';

export const PageSchema = z.object({ response_metadata: z.object({ next_cursor: z.string().optional() }).optional() });

/** Stays below Slack's per-minute rate limit for listing channels. */
const MAX_PAGES = 15;
export const MAX_PAGE_SIZE = 999;

export async function* readPages<T extends z.infer<typeof PageSchema>>(
  slack: Slack,
  method: string,
  args: object,
  schema: z.ZodType<T>,
  signal: AbortSignal,
): AsyncGenerator<T> {
  let cursor: string | undefined;
  for (let pages = 0; pages < MAX_PAGES && cursor !== ''; pages++) {
    const page = await slack.call(method, { ...args, cursor }, schema, signal);
    yield page;
    cursor = page.response_metadata?.next_cursor ?? '';
  }
}
