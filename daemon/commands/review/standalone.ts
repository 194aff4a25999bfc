import { parsePeerId } from '#protocols/ids.ts';
import type { Logger } from '#roles/ports/runtime.ts';

// What a command uses in place of the identity, the log and the metrics of a node.

/** Placeholder, because no record leaves the process. */
export const PEER = parsePeerId('12D3KooWReviewReviewReviewReviewReviewReviewReviewR');
const ignore = () => undefined;
export const SILENT_LOG: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore, child: () => SILENT_LOG };
export const SILENT_METER = { count: ignore, observe: ignore };

/** Keeps the process alive, which the timers of a runtime do not. */
export function keepAlive(): Disposable {
  return setInterval(ignore, 60_000);
}
