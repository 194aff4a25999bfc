import type { EffectKey, EffectRef, EffectTarget } from '../../protocols/effects/effects.ts';
import type { Marker } from '../../protocols/effects/marker.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { ConvergingAdapter, CreationOutcome, ExactAdapter } from '../../roles/ports/effects.ts';

interface Item {
  readonly id: number;
  readonly target: string;
  readonly key: EffectKey;
  readonly body: unknown;
}

/** Controls each request to the outside world. Default: requests pass. */
export interface Door {
  /** `act` performs the request. The caller gets what this resolves or rejects with. */
  pass<T>(what: 'list' | 'write' | 'remove' | 'rewrite' | 'create', act: () => T): Promise<T>;
}

const OPEN: Door = { pass: async (_what, act) => act() };

/** Outside world that stores whatever it receives and lists it by key, as GitHub lists comments. */
export class OutsideWorld {
  readonly items: Item[] = [];
  /** Number of all writes, including those of removed items. */
  writes = 0;
  lists = 0;

  /** Returns an adapter; each node can have its own door. */
  adapter(door: Door = OPEN): ConvergingAdapter {
    return {
      class: 'converging',
      list: (target, key) => door.pass('list', () => this.#list(target, key)),
      write: (target, marker, body) => door.pass('write', () => this.#write(target, marker, body)),
      remove: (_target, id) => door.pass('remove', () => this.#remove(id)),
      rewrite: (_target, id, _marker, body) => door.pass('rewrite', () => this.#rewrite(id, body)),
    };
  }

  /**
   * Returns an adapter for the same world with unique names: creating a name again returns the first item. Each `kind`
   * has separate names.
   */
  exact(door: Door = OPEN, kind?: string): ExactAdapter {
    const named = (target: EffectTarget) => (kind === undefined ? target : { ...target, kind });
    return {
      class: 'exact',
      create: (target, marker, body) => door.pass('create', () => this.#create(named(target), marker, body)),
    };
  }

  with(key: EffectKey): Item[] {
    return this.items.filter((item) => item.key === key);
  }

  #list(target: EffectTarget, key: EffectKey): EffectRef[] {
    this.lists += 1;
    return this.with(key).flatMap((item) => (item.target === placeOf(target) ? [{ id: String(item.id) }] : []));
  }

  #write(target: EffectTarget, { key }: Marker, body: unknown): EffectRef {
    this.writes += 1;
    const id = this.writes;
    this.items.push({ id, target: placeOf(target), key, body });
    return { id: String(id) };
  }

  #remove(id: string): void {
    const at = this.items.findIndex((item) => String(item.id) === id);
    if (at >= 0) this.items.splice(at, 1);
  }

  #rewrite(id: string, body: unknown): void {
    const at = this.items.findIndex((item) => String(item.id) === id);
    const item = this.items[at];
    if (item !== undefined) this.items[at] = { ...item, body };
  }

  #create(target: EffectTarget, marker: Marker, body: unknown): CreationOutcome {
    const there = this.items.find((item) => item.target === placeOf(target));
    if (there === undefined) return { outcome: 'created', ref: this.#write(target, marker, body) };
    if (there.key !== marker.key) return { outcome: 'conflict', problem: 'somebody else made it' };
    return { outcome: 'exists', ref: { id: String(there.id) } };
  }
}

export function unclear(problem = 'the connection broke'): MeshError {
  return new MeshError('github-unavailable', { request: 'the outside', problem });
}

export function refused(): MeshError {
  return new MeshError('github-refused', { request: 'the outside', status: 422, problem: 'it was told to' });
}

function placeOf(target: EffectTarget): string {
  return JSON.stringify(target);
}
