import type { NodeCard } from '../../../protocols/presence.ts';
import type { NewRecord } from '../../../protocols/records/record.ts';
import { withVersion } from '../../../protocols/records/version.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';

export const NEXT_VERSION = '0.2.0';

/** One in this many records is followed by one of an unknown type. */
const UNKNOWN_EVERY = 10;

/**
 * Returns the log of a node of the next version, which all others cannot fully read (L3): every record has an unknown
 * field, and some records have an unknown type. The other nodes store, forward and skip the latter.
 * @param card card of another node: the writer itself reads the new records as this card, which has no effect
 */
export function nextBuild(journal: Journal, card: NodeCard): Journal {
  let written = 0;
  return {
    get epoch() {
      return journal.epoch;
    },
    append: async (record) => {
      written += 1;
      const isWithAnother = written % UNKNOWN_EVERY === 0;
      const none = { type: 'card', at: record.at, card } as const;
      const another = encoded({ ...record, type: 'of the next version' });
      // Starts both at once; records are written in the order of the calls.
      const [position] = await Promise.all([
        journal.append(record, encoded(record)),
        isWithAnother && journal.append(none, another),
      ]);
      return position;
    },
    ...(journal.beforeCommit && { beforeCommit: journal.beforeCommit.bind(journal) }),
    ...(journal.isArriving && { isArriving: journal.isArriving.bind(journal) }),
    onCommit: (listener) => journal.onCommit(listener),
    read: (position) => journal.read(position),
  };
}

function encoded(record: Omit<NewRecord, 'type'> & { readonly type: string }): Uint8Array {
  return Buffer.from(JSON.stringify({ ...withVersion(record), sinceTheNextVersion: { yes: true } }));
}
