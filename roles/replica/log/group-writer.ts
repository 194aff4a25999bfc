import { sumBy } from '#lib/sum.ts';
import { errorMessage } from '#protocols/errors.ts';
import { LIMITS } from '#protocols/names.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import type { Identity, Meter, Runtime } from '../../ports/runtime.ts';
import type { Disk } from '../../ports/store/disk.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import type { TableOp } from '../../ports/store/tables.ts';
import type { BufferedRows } from '../tables/buffered-rows.ts';
import { Draft } from '../tables/draft.ts';
import type { Projector } from '../tables/projector.ts';
import type { Writers } from '../tables/writers.ts';
import { signHead } from './chain.ts';
import type { FlushRule } from './flush-rule.ts';
import { buildGroupContent, type CommitItem, type GroupContent, toEntries } from './group.ts';
import type { OwnLog } from './own-log.ts';
import { measureCommit } from './stats.ts';

export interface GroupWriterParts {
  readonly disk: Disk;
  readonly identity: Identity;
  readonly runtime: Runtime;
  readonly meter: Meter;
  readonly own: OwnLog;
  readonly rows: BufferedRows;
  readonly flushRule: FlushRule;
  readonly projector: Projector;
  readonly writers: Writers;
  /** Whether items wait behind the group that is being written. */
  readonly isAnyWaiting: () => boolean;
  /** Called once the group is synced and its rows can be read, before anything else can read them. */
  readonly written: (content: GroupContent) => void;
}

type JoinListener = (entries: readonly CommittedRecord[]) => readonly NewRecord[];

/** Writes commit groups: records of any log in one synced batch, periodically with the buffered table rows. */
export class GroupWriter {
  readonly #parts: GroupWriterParts;
  readonly #joinListeners: JoinListener[] = [];

  constructor(parts: GroupWriterParts) {
    this.#parts = parts;
  }

  /** Lets a listener add records of this node to a group that is about to be written. */
  beforeCommit(listener: JoinListener): void {
    this.#joinListeners.push(listener);
  }

  async write(items: readonly CommitItem[]): Promise<void> {
    const { disk, flushRule, identity, meter, rows, runtime, writers, written } = this.#parts;
    const started = runtime.monotonic();
    const read = (item: CommitItem) => toEntries(item, writers);
    const entries = items.flatMap(read);
    const joined = this.#collectJoined(items, entries);
    const content = buildGroupContent([...items, ...joined], [...entries, ...joined.flatMap(read)], (log, tip) =>
      signHead(identity, log, tip),
    );
    const { batches, floors } = content;
    const ops = this.#buildOps(content);
    const isFlush = flushRule.isDue(content, rows.size + ops.length);
    if (isFlush || batches.length > 0)
      await disk.commit({ batches, floors, ops: isFlush ? rows.pendingWith(ops) : [] });
    rows.add(ops);
    if (isFlush) rows.markFlushed();
    if (floors.length > 0) rows.clearCache();
    measureCommit(meter, content.entries, runtime.monotonic() - started);
    written(content);
  }

  /**
   * Returns what listeners add to a group. They are not called if records are queued behind it, which already have
   * their positions in the chain, or if the group could outgrow a batch.
   */
  #collectJoined(items: readonly CommitItem[], entries: readonly CommittedRecord[]): readonly CommitItem[] {
    const isLarge = sum(items, 'records') > LIMITS.groupRecords / 2 || sum(items, 'bytes') > LIMITS.groupBytes / 2;
    if (entries.length === 0 || isLarge || this.#parts.isAnyWaiting()) return [];
    const joined: CommitItem[] = [];
    for (const record of this.#joinListeners.flatMap((listener) => listener(entries))) {
      const added = sum(joined, 'bytes') < LIMITS.groupBytes / 4 ? this.#join(record) : [];
      // A later record may depend on this one, as the end of an event does on its decision.
      if (added.length === 0) break;
      joined.push(...added);
    }
    return joined;
  }

  /** Returns nothing for a record that cannot be added. Commit listeners write it afterwards. */
  #join(record: NewRecord): readonly CommitItem[] {
    try {
      return this.#parts.own.add(withVersion(record));
    } catch (error) {
      this.#parts.runtime.log.error(
        { type: record.type, problem: errorMessage(error) },
        'cannot add a record to its commit group; writing it separately',
      );
      return [];
    }
  }

  /** Runs after the previous group is in the tables, and so reads what that one wrote. */
  #buildOps({ entries, projected, ops, changes }: GroupContent): readonly TableOp[] {
    const { projector, rows } = this.#parts;
    const draft = new Draft(rows);
    for (const { position, decoded } of entries) projector.project(position, decoded, draft);
    for (const head of projected) draft.apply([projector.markProjected(head, head.length)]);
    // A note's change reads rows that its operations delete.
    for (const change of changes) draft.apply(change(draft));
    draft.apply(ops);
    return draft.ops();
  }
}

function sum(items: readonly CommitItem[], field: 'records' | 'bytes'): number {
  return sumBy(items, (item) => item[field]);
}
