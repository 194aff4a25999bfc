import * as z from 'zod';
import { EventLineSchema, EventsQuerySchema } from './operator.ts';
import { ConversationLineSchema } from './people.ts';

/** One stream of what happens in the mesh: as server-sent events and, with `Upgrade: websocket`, as a WebSocket. */
export const LIVE_PATH = '/v1/live';

/** Endpoints of the operator API whose responses change over time. */
const LIVE_LISTS = [
  'peers',
  'generals',
  'tasks',
  'deadLetters',
  'sessions',
  'approvals',
  'conversations',
  'runs',
  'effects',
  'usage',
  'audit',
] as const;
export type LiveList = (typeof LIVE_LISTS)[number];

/**
 * Identifies a message by the node's boot and a sequence number. A reader that sends its last id gets the messages
 * after it.
 */
const id = z.string();

/**
 * event: an event is new or changed its state · conversation: likewise · changed: the responses of these endpoints have
 * changed · gap: messages before this one are missing, so reload everything
 */
export const LiveMessageSchema = z.discriminatedUnion('type', [
  z.object({ id, type: z.literal('event'), event: EventLineSchema }),
  z.object({ id, type: z.literal('conversation'), conversation: ConversationLineSchema }),
  z.object({ id, type: z.literal('changed'), lists: z.array(z.enum(LIVE_LISTS)) }),
  z.object({ id, type: z.literal('gap') }),
]);
export type LiveMessage = z.infer<typeof LiveMessageSchema>;

const LIVE_TYPES = ['event', 'conversation', 'changed'] as const;

export const LiveQuerySchema = z.object({
  /** Id of the last message received. With server-sent events it can be sent in the `last-event-id` header. */
  after: z.string().optional(),
  /** Only messages of these types, separated by commas. */
  types: z
    .string()
    .transform((text) => text.split(','))
    .pipe(z.array(z.enum(LIVE_TYPES)))
    .optional(),
  /** Filters for `event` messages. */
  ...EventsQuerySchema.omit({ limit: true, cursor: true, before: true }).shape,
});
export type LiveQuery = z.output<typeof LiveQuerySchema>;
