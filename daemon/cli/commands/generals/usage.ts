import { USAGE_GROUPS } from '../../../../protocols/api/usage.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import { type Args, getString, usageError } from '../../args.ts';
import { usageRendering } from '../../views/usage.ts';
import { createViewHandler } from '../view-handler.ts';

export const run = createViewHandler(async (client, args) => client.usage(await buildQuery(args)), usageRendering);

async function buildQuery(args: Args) {
  const by = USAGE_GROUPS.find((group) => group === getString(args, 'by'));
  const since = getString(args, 'since');
  return { ...(by && { by }), ...(since !== undefined && { since: await parseDay(since) }) };
}

/** Takes a day like `2026-11-01`, or a duration: `7d` is today and the six days before. */
export async function parseDay(text: string): Promise<string> {
  if (/^\d{4}-\d{2}-\d{2}$/.test(text) && !Number.isNaN(Date.parse(text))) return text;
  const { parseDuration } = await import('../../../config/units.ts');
  const ms = parseDuration(text);
  if (ms === undefined) {
    throw usageError(`--since takes a date like 2026-11-01 or a duration like 7d, not ${text}`);
  }
  const at = Date.now() - Math.max(0, ms - DAY_MS);
  return new Date(Math.max(0, at)).toISOString().slice(0, 10);
}
