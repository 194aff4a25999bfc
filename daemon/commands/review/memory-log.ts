import { MeshError } from '#protocols/errors.ts';
import type { Epoch, PeerId, Position } from '#protocols/ids.ts';
import { encodeRecord } from '#protocols/records/encode-record.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { type DecodedRecord, decodeRecord, type MeshRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import type { CommittedRecord, Journal } from '#roles/ports/store/journal.ts';
import { compareKeys, type KeyRange, type Rows, type Tables } from '#roles/ports/store/tables.ts';
import { maskRecord } from '#roles/replica/log/mask-record.ts';
import { Draft } from '#roles/replica/tables/draft.ts';
import { Projector } from '#roles/replica/tables/projector.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { PROJECTIONS } from '../../node/agents.ts';

/** An in-memory log with the tables of a node. */
export class MemoryLog implements Journal, Tables {
  readonly epoch: Epoch;
  readonly #origin: PeerId;
  readonly #redact: Redact;
  readonly #projector: Projector;
  readonly #records: MeshRecord[] = [];
  readonly #tables = new Map<TableName, Map<string, unknown>>();
  readonly #listeners: ((entries: readonly CommittedRecord[]) => void)[] = [];

  constructor(origin: PeerId, epoch: Epoch, redact: Redact) {
    this.epoch = epoch;
    this.#origin = origin;
    this.#redact = redact;
    this.#projector = new Projector({
      self: origin,
      projections: PROJECTIONS,
      onFault: ({ projection, problem }) => {
        throw new MeshError('internal', { problem: `the projection ${projection} failed: ${problem}` });
      },
    });
  }

  get records(): readonly MeshRecord[] {
    return this.#records;
  }

  async append(record: NewRecord): Promise<Position> {
    const decoded = decodeRecord(encodeRecord(maskRecord(withVersion(record), this.#redact)));
    if (!decoded.ok) throw new MeshError('internal', { problem: `a record of type ${record.type} is invalid` });
    const position = { origin: this.#origin, epoch: this.epoch, seq: this.#records.length };
    this.#records.push(decoded.record);
    const draft = new Draft(this);
    this.#projector.project(position, decoded, draft);
    for (const { table, key, value } of draft.ops()) {
      const rows = this.#tables.getOrInsertComputed(table, () => new Map());
      if (value === undefined) rows.delete(key);
      else rows.set(key, value);
    }
    for (const listener of this.#listeners) listener([{ position, decoded, own: true }]);
    return position;
  }

  onCommit(listener: (entries: readonly CommittedRecord[]) => void): void {
    this.#listeners.push(listener);
  }

  async read({ seq }: Position): Promise<DecodedRecord | undefined> {
    const record = this.#records[seq];
    return record && { ok: true, record };
  }

  get(table: TableName, key: string): unknown {
    return this.#tables.get(table)?.get(key);
  }

  async range(table: TableName, { prefix = '', after = '', limit }: KeyRange = {}): Promise<Rows> {
    return [...(this.#tables.get(table) ?? [])]
      .filter(([key]) => key.startsWith(prefix) && compareKeys(key, after) > 0)
      .sort(([a], [b]) => compareKeys(a, b))
      .slice(0, limit);
  }
}
