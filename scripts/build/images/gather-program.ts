import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Root directories that link to those in /usr: https://wiki.debian.org/UsrMerge */
export const MERGED: readonly string[] = ['bin', 'sbin', 'lib', 'lib64'];

const LOADER = process.arch === 'arm64' ? '/lib/ld-linux-aarch64.so.1' : '/lib64/ld-linux-x86-64.so.2';
/** The loader's exit code for a script or a static program. */
const NOT_DYNAMIC = 1;

/** Creates the directories and accounts that programs expect in `root`. */
export function makeRoot(root: string): void {
  for (const folder of ['etc', 'home/agent', 'tmp']) mkdirSync(join(root, folder), { recursive: true });
  // Same layout as Debian, so that programs are found by either path.
  for (const folder of MERGED) {
    mkdirSync(join(root, 'usr', folder), { recursive: true });
    symlinkSync(`usr/${folder}`, join(root, folder));
  }
  chmodSync(join(root, 'tmp'), 0o1777);
  // ssh and Node's os.userInfo() fail for users without an entry.
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\nagent:x:1000:1000::/home/agent:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\nagent:x:1000:\n');
}

/**
 * Copies a program of this machine to `root`, with the shared libraries that it is linked to. Libraries that it opens
 * at run time are not found.
 * @param to path in the image
 */
export function gatherProgram(root: string, program: string, to: string = program): void {
  copyInto(root, program, to);
  gatherLibraries(root, program);
}

/** Copies only the libraries, for a program that is already there. Those that it finds in `root` stay as they are. */
export function gatherLibraries(root: string, program: string): void {
  for (const library of sharedLibrariesOf(program))
    if (!library.startsWith(`${root}/`)) copyInto(root, library, library);
}

/**
 * Resolves the libraries as the image's loader will: in the distribution's directories. `ldd` would also search those of
 * this machine's ld.so.conf and LD_LIBRARY_PATH, where another compiler may have its own copies.
 */
function sharedLibrariesOf(program: string): string[] {
  const load = (...args: string[]) => spawnSync(LOADER, [...args, program], { encoding: 'utf8', env: {} });
  if (load('--verify').status === NOT_DYNAMIC) return [];
  const { status, stdout, stderr, error } = load('--inhibit-cache', '--list');
  if (status === 0) return [...stdout.matchAll(/(\/\S+) \(0x/g)].flatMap(([, path]) => path ?? []);
  const fix = "Install the distribution's package of that library, such as libatomic1 for Node.";
  throw error ?? new Error(`cannot copy ${program} into an image: ${stderr.trim()}\n${fix}`);
}

function copyInto(root: string, from: string, to: string): void {
  mkdirSync(dirname(join(root, to)), { recursive: true });
  copyFileSync(from, join(root, to));
}
