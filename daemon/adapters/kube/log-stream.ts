import { StringDecoder } from 'node:string_decoder';
import { setImmediate } from 'node:timers/promises';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { hasCode } from '#protocols/errors.ts';
import { type LogConsumer, type LogEnd, type LogQuery, MAX_LOG_BYTES } from '#roles/ports/pod-logs.ts';
import type { LimitedClient } from './limited-client.ts';

/** A consumer gets at most this much in one turn of the event loop. */
const PIECE_BYTES = 64 * 1024;

/** Shared by all logs, so that reading many at once delays other work no more than reading one. */
let lastTurn: Promise<void> = Promise.resolve();

/** Passes a log to `consume` as it arrives, and keeps none of it. */
export async function streamLog(
  client: Pick<LimitedClient, 'stream'>,
  { namespace, pod, container, previous, sinceTime, tailLines }: LogQuery,
  consume: LogConsumer,
  signal: AbortSignal,
): Promise<LogEnd> {
  const range = omitUndefined({ sinceTime, tailLines: tailLines?.toString() });
  const query = { container, previous: String(previous), timestamps: 'true', ...range };
  const decoder = new StringDecoder();
  let bytes = 0;
  try {
    for await (const chunk of client.stream({ resource: 'pods', namespace, name: pod, part: 'log', query, signal })) {
      for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
        if (bytes >= MAX_LOG_BYTES) return 'too-large';
        lastTurn = lastTurn.then(() => setImmediate());
        await lastTurn;
        signal.throwIfAborted();
        const piece = chunk.subarray(at, at + PIECE_BYTES);
        bytes += piece.length;
        if (!consume(decoder.write(piece))) return 'complete';
      }
    }
    return 'complete';
  } catch (error) {
    if (bytes > 0 && signal.reason?.name === 'TimeoutError') return 'timeout';
    if (bytes > 0 && !signal.aborted && hasCode(error, 'cluster-unavailable')) return 'disconnected';
    throw error;
  }
}
