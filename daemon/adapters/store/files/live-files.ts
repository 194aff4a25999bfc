import type { Database } from '../tables.ts';
import { fileName } from './names.ts';

/** Methods that only a file-backed database has. */
export interface FileBackedDatabase {
  compactRange(from: string, to: string): Promise<void>;
  getProperty(name: string): string;
}

export function isFileBacked(db: Database): db is Database & FileBackedDatabase {
  return 'compactRange' in db;
}

/** Returns the names of the files that hold the current rows. LevelDB lists each as ` number:bytes[keys]`. */
export function listTableFiles(db: FileBackedDatabase): ReadonlySet<string> {
  const listed = db.getProperty('leveldb.sstables').matchAll(/^ (\d+):/gm);
  return new Set(listed.map(([, number = '']) => fileName(number, 'ldb')));
}
