import { readFile } from 'node:fs/promises';

/** The parts of V8's format that describe objects. Each object is a run of numbers in `nodes`. */
interface HeapSnapshot {
  readonly snapshot: {
    readonly meta: { readonly node_fields: readonly string[]; readonly node_types: readonly [readonly string[]] };
  };
  readonly nodes: readonly number[];
  readonly strings: readonly string[];
}

/** The objects of one constructor, or of one of V8's own types in parentheses. */
interface KindSize {
  readonly kind: string;
  readonly count: number;
  readonly bytes: number;
}

/** Differences between two snapshots of a process. */
export interface HeapGrowth {
  readonly bytes: number;
  /** The part of `bytes` that V8 needs for compiled code. */
  readonly codeBytes: number;
  /** The other kinds that grew most. */
  readonly kinds: readonly KindSize[];
}

const CODE = '(code)';
const MAX_KINDS = 15;
const MAX_NAME_LENGTH = 60;

/** Compares two files of `writeHeapSnapshot`. An object counts with its own size, without what it refers to. */
export async function compareSnapshots(beforeFile: string, afterFile: string): Promise<HeapGrowth> {
  const kinds = new Map<string, { kind: string; count: number; bytes: number }>();
  const add = async (file: string, sign: 1 | -1) => {
    for (const [kind, bytes] of listObjects(JSON.parse(await readFile(file, 'utf8')) as HeapSnapshot)) {
      const size = kinds.get(kind) ?? { kind, count: 0, bytes: 0 };
      size.count += sign;
      size.bytes += sign * bytes;
      kinds.set(kind, size);
    }
  };
  await add(beforeFile, -1);
  await add(afterFile, 1);
  const grown = [...kinds.values()].filter(({ kind, bytes }) => kind !== CODE && bytes > 0);
  return {
    bytes: [...kinds.values()].reduce((sum, { bytes }) => sum + bytes, 0),
    codeBytes: kinds.get(CODE)?.bytes ?? 0,
    kinds: grown.sort((a, b) => b.bytes - a.bytes).slice(0, MAX_KINDS),
  };
}

function* listObjects({ snapshot: { meta }, nodes, strings }: HeapSnapshot): Generator<[kind: string, bytes: number]> {
  const fields = meta.node_fields;
  const [typeAt, nameAt, sizeAt] = [fields.indexOf('type'), fields.indexOf('name'), fields.indexOf('self_size')];
  for (let at = 0; at < nodes.length; at += fields.length) {
    const type = meta.node_types[0][nodes[at + typeAt] ?? 0] ?? '';
    yield [nameKind(type, strings[nodes[at + nameAt] ?? 0] ?? ''), nodes[at + sizeAt] ?? 0];
  }
}

function nameKind(type: string, name: string): string {
  // V8 names the scope of a closure after its function.
  if (name.startsWith('system / Context') && type === 'object') return '(closure scope)';
  if (type === 'object' || type === 'native') return name.slice(0, MAX_NAME_LENGTH);
  return type.endsWith('string') ? '(string)' : `(${type})`;
}
