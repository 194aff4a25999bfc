// Keeps keys from a command that must not have them, although `setup` ran with the real files.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import type { SandboxCommand } from '#roles/ports/code/workspace.ts';
import { toPackPrefix } from '../../../git/origin/packs.ts';
import type { InstallSession } from '../registries/session.ts';
import { START_MARKER, WORK_DIR } from '../sandbox-args.ts';
import type { WorkspaceKeys } from '../workspace-keys.ts';

/** Each is read by a step of its own. */
export const MAX_KEY_COPIES = 100;

const FIND_COPIES = `cat > /tmp/.lines; find . \\( -name .git -o -name node_modules \\) -prune -o -type f -cnewer ${START_MARKER} -print0 | LC_ALL=C xargs -0r grep -lZxFf /tmp/.lines; rm /tmp/.lines`;
/** The repository's code can forge a reply, and these paths are written on the node. */
const LEAVES_TREE = /(?:^|\/)(?:\.{0,2}|\.git)(?:\/|$)/;
const OBJECTS_DIR = `${WORK_DIR}/.git/objects`;
/** `$0` starts the names of the packs to keep. */
const REMOVE_OTHER_OBJECTS = `for f in ${OBJECTS_DIR}/* ${OBJECTS_DIR}/pack/*; do case $f in */pack | */pack/"$0"*) ;; *) rm -rf "$f" || exit;; esac; done; exec "$@"`;

/** Returns the path and the masked text of each file into which the session has copied a line with a key. */
export async function maskKeyCopies(session: InstallSession, keys: WorkspaceKeys): Promise<[string, string][]> {
  if (keys.lines.length === 0) return [];
  const input = keys.lines.map((line) => `${line}\n${line}\r\n`).join('');
  const { output } = await session.run(['sh', '-c', FIND_COPIES], { input, isFileWork: true });
  const paths = Array.from(output.matchAll(/(?<=^|\0|\n)\.\/([^\0]+)\0/g), ([, path = '']) => path);
  const copies: [string, string][] = [];
  for (const path of paths.filter((each) => !LEAVES_TREE.test(each))) {
    const text = copies.length < MAX_KEY_COPIES ? await session.read(path) : undefined;
    copies.push([path, text === undefined ? KEY_MASK : keys.maskCopy(text)]);
  }
  return copies;
}

/** Replaces the content of a directory with these texts, and returns it. */
export async function writeOverlay(texts: ReadonlyMap<string, string>, dir: string): Promise<string> {
  await rm(dir, { recursive: true, force: true });
  await mkdir(dir, { recursive: true });
  for (const [path, text] of texts) {
    await mkdir(dirname(join(dir, path)), { recursive: true });
    await writeFile(join(dir, path), text);
  }
  return dir;
}

/** Returns a command that first removes all git objects except those of one tree. */
export function withOnlyObjectsOf(tree: string, command: SandboxCommand): SandboxCommand {
  return { ...command, argv: ['sh', '-c', REMOVE_OTHER_OBJECTS, toPackPrefix(tree), ...command.argv] };
}
