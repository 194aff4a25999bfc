import type { Position } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { type Fact, type FactOf, filterByType } from '../../../roles/replica/tables/event-history.ts';
import { positionKey } from '../../../roles/replica/tables/projection.ts';
import { Observer } from './observer.ts';

/** Also keeps every record that any node ever had. */
export class Recorder extends Observer {
  readonly #all = new Map<string, Fact>();

  override committed(node: string, record: MeshRecord, position: Position, own: boolean): void {
    super.committed(node, record, position, own);
    this.#all.set(positionKey(position), { position, record });
  }

  listFacts<T extends MeshRecord['type']>(type: T): FactOf<T>[] {
    return filterByType([...this.#all.values()], type);
  }
}
