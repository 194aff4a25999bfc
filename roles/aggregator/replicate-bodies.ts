import type { BlobName } from '../../protocols/blob.ts';
import { errorMessage } from '../../protocols/errors.ts';
import type { EventId } from '../../protocols/ids.ts';
import type { Blobs } from '../ports/blobs.ts';
import type { Journal } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';

export interface ReplicateBodiesParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly blobs: Pick<Blobs, 'get'>;
  readonly runtime: Pick<Runtime, 'log'>;
}

/** Replicates the bodies of truncated events from other aggregators: this one may be about to replace them. */
export function replicateBodies(parts: ReplicateBodiesParts): void {
  // Sequential, because a new node receives many at once.
  let queue = Promise.resolve();
  parts.journal.onCommit((entries) => {
    for (const { decoded, own } of entries) {
      if (own || !decoded.ok || decoded.record.type !== 'event') continue;
      const { id, dataref } = decoded.record.event;
      if (dataref !== undefined) queue = queue.then(() => fetchBody(dataref, id, parts));
    }
  });
}

/** Never rejects: the body can still be fetched on demand. */
async function fetchBody(blob: BlobName, eventId: EventId, { blobs, runtime }: ReplicateBodiesParts): Promise<void> {
  try {
    await blobs.get(blob, eventId);
  } catch (error) {
    runtime.log.warn({ eventId, blob, problem: errorMessage(error) }, 'body not copied');
  }
}
