import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/**
 * Writes a generated file. With `--check` it writes nothing, and fails the process if the file is out of date.
 * @param path relative to the repository
 */
export function writeGenerated(path: string, text: string): void {
  const file = resolve(import.meta.dirname, '../../..', path);
  if (!process.argv.includes('--check')) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  } else if (readFileSync(file, 'utf8') !== text) {
    console.error(`${path} is out of date: run npm run fix`);
    process.exitCode = 1;
  }
}
