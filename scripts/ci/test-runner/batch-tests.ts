import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Test files per process in a short run. With more, one processor would be idle at the end. */
const MIN_BATCH = 24;

/** A long run has larger batches instead of more, because each process takes seconds to load the product. */
const MAX_BATCHES = 16;

/** A top-level hook applies to every test in its process. A file can also request its own process with a comment. */
const ALONE = /^(?:(?:before|after)(?:Each)?\(|\/\/ Needs its own process)/m;

/**
 * In a shared process, node:test attributes a test to the file that declares it. A file that only calls an imported
 * suite would look empty there.
 */
const DECLARES_TESTS = /^\s*(?:test|it|describe|suite)\(/m;

/** Test files that share a process. */
export interface Batch {
  readonly name: string;
  /** The file to pass to node:test. */
  readonly entry: string;
  readonly files: readonly string[];
}

/**
 * Groups tests into shared processes. With one process per file, these many small files spent half of their time on
 * startup and on loading the same modules.
 * @param files absolute paths in run order
 * @param folders directories whose tests may share a process
 * @param scratch an empty directory
 */
export function batchTests(files: readonly string[], folders: readonly string[], scratch: string): Batch[] {
  const shared = files.filter((file) => folders.some((folder) => file.startsWith(folder)) && mayShare(file));
  const size = Math.max(MIN_BATCH, Math.ceil(shared.length / MAX_BATCHES));
  const batches = Array.from({ length: Math.ceil(shared.length / size) }, (_, at) => {
    const entry = join(scratch, `batch-${at + 1}.mjs`);
    const members = shared.slice(at * size, (at + 1) * size);
    writeFileSync(entry, members.map((file) => `import ${JSON.stringify(pathToFileURL(file))};\n`).join(''));
    return toBatch(entry, members);
  });
  return [...batches, ...files.filter((file) => !shared.includes(file)).map((file) => toBatch(file, [file]))];
}

function toBatch(entry: string, files: readonly string[]): Batch {
  const [first = '', ...others] = files;
  return { name: relative('.', first) + (others.length > 0 ? ` and ${others.length} more` : ''), entry, files };
}

function mayShare(file: string): boolean {
  const text = readFileSync(file, 'utf8');
  return DECLARES_TESTS.test(text) && !ALONE.test(text);
}
