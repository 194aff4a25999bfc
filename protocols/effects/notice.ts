import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';

/** A chat message. The chat adapter truncates and escapes it. */
export const NoticeSchema = z.object({
  title: z.string(),
  /** Plain text, with code in backticks or in fenced blocks. */
  text: z.string(),
  /** What a phone's notification shows after the title. By default, the start of the text. */
  preview: z.string().optional(),
  /** Where the title leads. */
  url: z.string().optional(),
  /** Shown below the text, each with its URL. */
  links: z.array(z.object({ label: z.string(), url: z.string() })).optional(),
  /** The event that the text or a link names. Its id is not masked there, even if it looks like a secret. */
  eventId: EventIdSchema.optional(),
  /** Set for a reply that must also appear in the channel. In Discord every reply does. */
  isBroadcast: z.boolean().optional(),
  /** 0xRRGGBB. */
  colour: z.int().min(0).max(0xffffff),
});
export type Notice = z.infer<typeof NoticeSchema>;

export const NoticeTargetSchema = z.object({
  /** An id, or a name such as `#ops`. */
  channel: z.string(),
  /** Id of the message that this one replies to. */
  thread: z.string().optional(),
});
