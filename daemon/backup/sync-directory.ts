import { open } from 'node:fs/promises';

/** Fsyncs a directory; otherwise a power cut can lose a new file's entry. Windows has no such call and needs none. */
export async function syncDirectory(dir: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await open(dir, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
