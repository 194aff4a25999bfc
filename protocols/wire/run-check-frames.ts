import * as z from 'zod';
import { MeshEventSchema } from '../events/event.ts';
import { RunTaskSchema } from '../work/run.ts';
import { RunCheckSchema } from '../work/run-check.ts';

/**
 * Frames on `/mindmesh/run-check/1`, between the nodes of one org. A stream carries one request: `plan` to the node of
 * the general that would request the run, or `host` to the orchestrator that would start it.
 */
export const RunCheckRequestSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('plan'), event: MeshEventSchema }),
  z.object({ type: z.literal('host'), task: RunTaskSchema, repository: z.string().max(500) }),
]);
export type RunCheckRequest = z.infer<typeof RunCheckRequestSchema>;

export const RunCheckReplySchema = RunCheckSchema.extend({
  /** In the reply to `plan`: the run that the general would request. */
  run: z.object({ task: RunTaskSchema, cluster: z.string() }).optional(),
});
export type RunCheckReply = z.infer<typeof RunCheckReplySchema>;
