import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Whether the kernel encrypts the disk; `unknown` for network disks and for directories in a container layer. */
export type Encryption = 'encrypted' | 'plain' | 'unknown';

/** Mapped devices of dm-crypt have a UUID that begins like this. */
const DM_CRYPT_PREFIX = 'CRYPT-';

/**
 * Finds out whether a directory is on an encrypted device.
 * @param devices directory with a link for each block device
 */
export async function detectEncryption(dir: string, devices = '/sys/dev/block'): Promise<Encryption> {
  const { dev } = await stat(dir, { bigint: true });
  const device = await realpath(join(devices, formatDeviceNumber(dev))).catch(() => undefined);
  if (device === undefined) return 'unknown';
  return (await isEncrypted(device)) ? 'encrypted' : 'plain';
}

/** A device may consist of others, such as a volume on an encrypted disk. */
async function isEncrypted(device: string): Promise<boolean> {
  const uuid = await readFile(join(device, 'dm/uuid'), 'utf8').catch(() => '');
  if (uuid.startsWith(DM_CRYPT_PREFIX)) return true;
  const underlying = await readdir(join(device, 'slaves')).catch(() => []);
  const parts = await Promise.all(
    underlying.map(async (name) => isEncrypted(await realpath(join(device, 'slaves', name)))),
  );
  return parts.length > 0 && parts.every(Boolean);
}

/** As in makedev(3). */
function formatDeviceNumber(dev: bigint): string {
  const major = ((dev >> 32n) & 0xfffff000n) | ((dev >> 8n) & 0xfffn);
  const minor = ((dev >> 12n) & 0xffffff00n) | (dev & 0xffn);
  return `${major}:${minor}`;
}
