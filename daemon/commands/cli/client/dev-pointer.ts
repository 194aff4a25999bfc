import { lstat, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as z from 'zod';

/** How to reach the running `mindmesh dev` of this user: that process writes the file, other commands read it. */
const DevPointerSchema = z.object({
  pid: z.int().positive().optional(),
  /** Name of a node → its socket. */
  sockets: z.record(z.string(), z.string()),
  /** For `emit`. */
  webhook: z.object({ url: z.string(), secretFile: z.string() }).optional(),
  /** For `dev crash`. Absent with two organisations. */
  crashSocket: z.string().optional(),
});
export type DevPointer = z.infer<typeof DevPointerSchema>;

/** One JSON line from `crashSocket`. The last one has `hasSurvived`. */
export const CrashLineSchema = z.object({ text: z.string(), hasSurvived: z.boolean().optional() });
export type CrashLine = z.infer<typeof CrashLineSchema>;

type Env = Readonly<Record<string, string | undefined>>;

export function devPointerFile(env: Env = process.env): string {
  return join(env.XDG_RUNTIME_DIR || tmpdir(), `mindmesh-${process.getuid?.() ?? 'user'}`, 'dev.json');
}

/** Returns undefined if no dev mesh runs, or if another user could have written the file: /tmp is shared. */
export async function readDevPointer(env: Env = process.env): Promise<DevPointer | undefined> {
  const file = devPointerFile(env);
  try {
    if (!(await isOwnedByUser(dirname(file))) || !(await isOwnedByUser(file))) return undefined;
    const pointer = DevPointerSchema.parse(JSON.parse(await readFile(file, 'utf8')));
    return pointer.pid === undefined || isAlive(pointer.pid) ? pointer : undefined;
  } catch {
    // Missing, partly written or from another version: treated as no dev mesh.
    return undefined;
  }
}

async function isOwnedByUser(path: string): Promise<boolean> {
  const { uid, mode } = await lstat(path);
  return process.getuid === undefined || (uid === process.getuid() && (mode & 0o022) === 0);
}

export function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    // The process is gone, or its pid has been reused by another user's process.
    return false;
  }
}
