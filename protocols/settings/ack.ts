/** Values of `ingest.ack`: whether an acknowledgement waits for a second disk (I1). */
export const ACK_MODES = ['auto', 'disk', 'peer'] as const;
export type AckMode = (typeof ACK_MODES)[number];
