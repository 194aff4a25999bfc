import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';

/** Logs each event that this node accepts. Only for a terminal: there are thousands a second. */
export function logAcceptedEvents({
  replica,
  runtime,
}: {
  replica: Pick<Journal, 'onCommit'>;
  runtime: Pick<Runtime, 'log'>;
}): void {
  replica.onCommit((entries) => {
    for (const { own, decoded } of entries) {
      if (!own || !decoded.ok || decoded.record.type !== 'event') continue;
      const { id, kind, subject } = decoded.record.event;
      runtime.log.info({ subject, event: id }, `accepted ${kind}`);
    }
  });
}
