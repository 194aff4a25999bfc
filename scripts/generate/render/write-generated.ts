import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../../..');
const END = '<!-- End of the generated part. -->';

/**
 * Writes a generated file. With `--check` it writes nothing, and fails the process if the file is out of date.
 * @param path relative to the repository
 */
export function writeGenerated(path: string, text: string): void {
  const file = resolve(ROOT, path);
  if (!process.argv.includes('--check')) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  } else if (readFileSync(file, 'utf8') !== text) {
    console.error(`${path} is out of date: run npm run fix`);
    process.exitCode = 1;
  }
}

/** Like `writeGenerated`, for the part of a hand-written page between the line `start` and the next end marker. */
export function writeGeneratedPart(path: string, start: string, text: string): void {
  const page = readFileSync(resolve(ROOT, path), 'utf8');
  const from = page.indexOf(start);
  const to = page.indexOf(END, from);
  if (from === -1 || to === -1) throw new Error(`${path} must have the line ${start}, and after it ${END}`);
  writeGenerated(path, `${page.slice(0, from)}${start}\n\n${text}\n\n${page.slice(to)}`);
}
