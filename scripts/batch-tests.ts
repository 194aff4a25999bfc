import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Test files per process. With more, one processor would be idle at the end. */
const BATCH = 24;

/** A top-level hook applies to every test in its process. A file can also request its own process with a comment. */
const ALONE = /^(?:(?:before|after)(?:Each)?\(|\/\/ Needs its own process)/m;

/**
 * In a shared process, node:test attributes a test to the file that declares it. A file that only calls an imported
 * suite would look empty there.
 */
const DECLARES_TESTS = /^\s*(?:test|it|describe|suite)\(/m;

export interface Batches {
  /** Files to pass to node:test, each of which gets its own process. */
  readonly entries: readonly string[];
  /** Test files that share a process. */
  readonly together: ReadonlySet<string>;
}

/**
 * Groups tests into shared processes. With one process per file, these many small files spent half of their time on
 * startup and on loading the same modules.
 * @param files absolute paths in run order
 * @param folders directories whose tests may share a process
 * @param scratch an empty directory
 */
export function batchTests(files: readonly string[], folders: readonly string[], scratch: string): Batches {
  const shared = files.filter((file) => folders.some((folder) => file.startsWith(folder)) && mayShare(file));
  const batches = Array.from({ length: Math.ceil(shared.length / BATCH) }, (_, at) => {
    const batch = join(scratch, `batch-${at + 1}.mjs`);
    const imports = shared.slice(at * BATCH, (at + 1) * BATCH).map((file) => `import '${pathToFileURL(file)}';\n`);
    writeFileSync(batch, imports.join(''));
    return batch;
  });
  const together = new Set(shared);
  return { entries: [...batches, ...files.filter((file) => !together.has(file))], together };
}

function mayShare(file: string): boolean {
  const text = readFileSync(file, 'utf8');
  return DECLARES_TESTS.test(text) && !ALONE.test(text);
}
