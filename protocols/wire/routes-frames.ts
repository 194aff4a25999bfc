import * as z from 'zod';
import { RouteTestViewSchema, RouteViewSchema } from '../api/operator.ts';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { MeshEventSchema } from '../events/event.ts';

/** Frames on `/mindmesh/routes/1`, from any node to an orchestrator of its org. A stream carries one request. */
export const RoutesRequestSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('list') }),
  z.object({ type: z.literal('test'), event: MeshEventSchema }),
]);
export type RoutesRequest = z.infer<typeof RoutesRequestSchema>;

/** The applied set that an orchestrator follows, and those of its routes that local ones replace there. */
const FollowedSetSchema = SetStampSchema.extend({ overridden: z.array(z.string()) });
export type FollowedSet = z.infer<typeof FollowedSetSchema>;

const sourceFields = {
  digest: z.string(),
  /** Digest of the routes in its configuration, without those of Markdown generals. */
  configured: z.string().optional(),
  set: FollowedSetSchema.optional(),
};

/** The reply to `list`. `digest` is that of `routes` in the orchestrator's presence. */
export const RouteListSchema = z.object({ ...sourceFields, routes: z.array(RouteViewSchema) });

/** The reply to `test`. */
export const RouteTestReplySchema = z.object({ ...sourceFields, route: RouteTestViewSchema });
