import type { Database } from '../tables.ts';
import { fileName } from './names.ts';

/** What only a database with files has. */
export interface Files {
  compactRange(from: string, to: string): Promise<void>;
  getProperty(name: string): string;
}

export function hasFiles(db: Database): db is Database & Files {
  return 'compactRange' in db;
}

/** Returns the names of the files that hold the current rows. LevelDB lists each as ` number:bytes[keys]`. */
export function tableFilesOf(db: Files): ReadonlySet<string> {
  const listed = db.getProperty('leveldb.sstables').matchAll(/^ (\d+):/gm);
  return new Set(listed.map(([, number = '']) => fileName(number, 'ldb')));
}
