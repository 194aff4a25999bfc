import * as z from 'zod';

/** A chat notification about an event. The chat adapter truncates and escapes it. */
export const NoticeSchema = z.object({
  title: z.string(),
  text: z.string(),
  url: z.string().optional(),
  /** 0xRRGGBB. */
  colour: z.int().min(0).max(0xffffff),
});
export type Notice = z.infer<typeof NoticeSchema>;
