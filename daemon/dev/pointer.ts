import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type DevPointer, devPointerFile, readDevPointer } from '../cli/client/dev-pointer.ts';

/** Stores where this mesh's sockets are, so that commands in a checkout find them automatically. */
export async function writeDevPointer(pointer: Omit<DevPointer, 'pid'>): Promise<void> {
  const file = devPointerFile();
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, JSON.stringify({ pid: process.pid, ...pointer }), { mode: 0o600 });
}

/** Deletes only the entry of this process: another mesh may have written its own in the meantime. */
export async function removeDevPointer(): Promise<void> {
  if ((await readDevPointer())?.pid === process.pid) await rm(devPointerFile(), { force: true });
}
