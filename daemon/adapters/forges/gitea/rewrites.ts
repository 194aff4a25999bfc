import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { IssueRef, PullRewrites } from '#roles/ports/forge/forge.ts';
import { TimeSchema } from '../shared/polled-thread.ts';
import type { RestApi } from '../shared/rest.ts';
import { listTimelineEntries } from './timeline-entries.ts';

/** The body of a push is JSON. */
const EntrySchema = z.object({ type: z.string(), body: z.string(), created_at: TimeSchema });
const ForcePushSchema = z.object({ is_force_push: z.literal(true) });

export async function readRewrites(api: RestApi, ref: IssueRef, signal: AbortSignal): Promise<PullRewrites> {
  const entries = await listTimelineEntries(api, { ref, schema: EntrySchema }, signal);
  const retarget = entries.findLast(({ type }) => type === 'change_target_branch');
  const forcePush = entries.findLast(
    ({ type, body }) => type === 'pull_push' && ForcePushSchema.safeParse(parseJson(body)).success,
  );
  return {
    baseChangedAt: retarget && Date.parse(retarget.created_at),
    forcePushedAt: forcePush && Date.parse(forcePush.created_at),
  };
}
