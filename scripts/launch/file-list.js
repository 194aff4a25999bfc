// Cleaners of caches delete single files, so each installed program has a list of its files and their sizes.
import * as fs from 'node:fs';
import { join } from 'node:path';

const LIST = 'installed-files.json';

/** @param {string} program */
export function writeFileList(program) {
  const files = fs.readdirSync(program, { recursive: true, encoding: 'utf8' }).flatMap((path) => {
    const stats = fs.lstatSync(join(program, path));
    return stats.isFile() ? [[path, stats.size]] : [];
  });
  fs.writeFileSync(join(program, LIST), JSON.stringify(Object.fromEntries(files)));
}

/** @param {string} program */
export function isComplete(program) {
  try {
    const sizes = JSON.parse(fs.readFileSync(join(program, LIST), 'utf8'));
    return Object.entries(sizes).every(([path, size]) => fs.lstatSync(join(program, path)).size === size);
  } catch {
    return false; // a file or the list is missing
  }
}
