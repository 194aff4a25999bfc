import { cpSync, lstatSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import { gatherProgram, MERGED } from './gather-program.ts';

/** Documentation, and files for programs that the images do not contain. */
const EXCLUDED =
  /^\/usr\/share\/(?!git-core|ca-certificates)|^\/etc\/(bash_completion\.d|init\.d|systemd)\/|^\/usr\/lib\/systemd\//;
const PROGRAM = /^(\/usr)?(\/s?bin|\/lib\/git-core|\/lib\/openssh)\//;

/** Copies an installed Debian package to `root`, with the shared libraries of its programs. */
export function gatherPackage(root: string, name: string): void {
  const files = runProgram('dpkg', ['--listfiles', name]).split('\n');
  const folders = ['/.', '', ...MERGED.map((folder) => `/${folder}`)];
  for (const file of files.filter((each) => !folders.includes(each) && !EXCLUDED.test(each))) {
    const kind = lstatSync(file, { throwIfNoEntry: false });
    if (kind === undefined || kind.isDirectory()) continue;
    if (kind.isFile() && PROGRAM.test(file)) gatherProgram(root, file);
    else {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      cpSync(file, join(root, file), { verbatimSymlinks: true });
    }
  }
}
