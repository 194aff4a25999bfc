import { USAGE_GROUPS } from '../../../../protocols/api/usage.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import { type Args, textOf, usageError } from '../../args.ts';
import { usageRendering } from '../../views/usage.ts';
import { viewVerb } from '../view-verb.ts';

export const run = viewVerb(async (client, args) => client.usage(await queryOf(args)), usageRendering);

async function queryOf(args: Args) {
  const by = USAGE_GROUPS.find((group) => group === textOf(args, 'by'));
  const since = textOf(args, 'since');
  return { ...(by && { by }), ...(since !== undefined && { since: await dayOf(since) }) };
}

/** Takes a day like `2026-11-01`, or a duration: `7d` is today and the six days before. */
async function dayOf(text: string): Promise<string> {
  if (/^\d{4}-\d{2}-\d{2}$/.test(text) && !Number.isNaN(Date.parse(text))) return text;
  const { parseDuration } = await import('../../../config/units.ts');
  const ms = parseDuration(text);
  if (ms === undefined) {
    throw usageError(`--since takes a day like 2026-11-01 or a time like 7d, not ${text}`);
  }
  const at = Date.now() - Math.max(0, ms - DAY_MS);
  return new Date(Math.max(0, at)).toISOString().slice(0, 10);
}
