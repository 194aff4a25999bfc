import { readFile } from 'node:fs/promises';
import { ByteCursor, CorruptionError } from './coding.ts';
import { readJournal } from './journal.ts';
import { fileName, isManifest } from './names.ts';

/** The files that LevelDB keeps when it opens a store. It deletes all others. */
export interface Manifest {
  /** Number of the oldest journal that no table file covers; 0 in a store that was never open. */
  readonly journal: number;
  readonly tables: ReadonlySet<string>;
}

/** Fields of a version edit (db/version_edit.cc of LevelDB). */
const TAGS = { comparator: 1, journal: 2, compactPointer: 5, deletedFile: 6, newFile: 7 } as const;

/**
 * Returns the name of the MANIFEST.
 * @throws CorruptionError
 */
export async function readCurrent(path: string): Promise<string> {
  const text = await readFile(path, 'latin1');
  if (text.endsWith('\n') && isManifest(text.slice(0, -1))) return text.slice(0, -1);
  throw new CorruptionError('the file does not name a MANIFEST');
}

/** @throws CorruptionError */
export async function readManifest(path: string): Promise<Manifest> {
  const manifest = { journal: 0, tables: new Set<string>() };
  await readJournal(path, (edit) => {
    for (const cursor = new ByteCursor(edit); !cursor.isAtEnd;) applyField(cursor, manifest);
  });
  return manifest;
}

/** An edit lists deleted files before new ones, so a file that moves to another level stays. */
function applyField(cursor: ByteCursor, manifest: { journal: number; readonly tables: Set<string> }): void {
  const tag = cursor.varint();
  // Every field begins with a number: its value, a level, or the length of a name.
  const first = cursor.varint();
  if (tag === TAGS.comparator) cursor.bytes(first);
  if (tag === TAGS.journal) manifest.journal = first;
  if (tag === TAGS.compactPointer) cursor.bytes();
  if (tag === TAGS.deletedFile) manifest.tables.delete(fileName(cursor.varint(), 'ldb'));
  if (tag !== TAGS.newFile) return;
  manifest.tables.add(fileName(cursor.varint(), 'ldb'));
  // Its size, and its first and last key.
  cursor.varint();
  cursor.bytes();
  cursor.bytes();
}
