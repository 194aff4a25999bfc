import type { Result } from '../../../protocols/work/result.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';

/** Returns a wrapper of a journal that changes each result before it is recorded. */
export function rewriteResults(rewrite: (result: Result) => Result): (journal: Journal) => Journal {
  return (journal) => ({
    get epoch() {
      return journal.epoch;
    },
    read: (position) => journal.read(position),
    onCommit: (listener) => journal.onCommit(listener),
    append: (record) => journal.append(record.type === 'done' ? { ...record, result: rewrite(record.result) } : record),
  });
}
