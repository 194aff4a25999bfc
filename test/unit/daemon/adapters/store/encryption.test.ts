import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { detectEncryption, type Encryption } from '../../../../../daemon/adapters/store/encryption.ts';

let dir = '';
before(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mindmesh-devices-'));
});
after(() => rm(dir, { recursive: true }));

/** Device → UUID of a mapped device, and the devices that it consists of, as in /sys. */
type Devices = Readonly<Record<string, { readonly uuid?: string; readonly slaves?: readonly string[] }>>;

const CASES: readonly (readonly [string, Devices, Encryption])[] = [
  ['a partition', { disk: {} }, 'plain'],
  ['an encrypted partition', { disk: { uuid: 'CRYPT-LUKS2-0a-data', slaves: ['sda1'] }, sda1: {} }, 'encrypted'],
  [
    'a volume on an encrypted disk',
    { disk: { uuid: 'LVM-x', slaves: ['dm-0'] }, 'dm-0': { uuid: 'CRYPT-LUKS2-0a', slaves: ['sda'] }, sda: {} },
    'encrypted',
  ],
  [
    'a volume of which half is encrypted',
    { disk: { uuid: 'LVM-x', slaves: ['dm-0', 'sdb'] }, 'dm-0': { uuid: 'CRYPT-LUKS2-0a' }, sdb: {} },
    'plain',
  ],
  ['a disk that is no block device', {}, 'unknown'],
];

for (const [i, [what, devices, expected]] of CASES.entries()) {
  test(`store / encryption / ${what} is ${expected}`, async () => {
    const root = join(dir, String(i));
    await mkdir(join(root, 'numbers'), { recursive: true });
    for (const [name, { uuid, slaves = [] }] of Object.entries(devices)) {
      await mkdir(join(root, name, 'dm'), { recursive: true });
      await mkdir(join(root, name, 'slaves'));
      if (uuid !== undefined) await writeFile(join(root, name, 'dm/uuid'), `${uuid}\n`);
      for (const slave of slaves) await symlink(join(root, slave), join(root, name, 'slaves', slave));
    }
    const { dev } = await stat(dir);
    // Devices of this machine have small numbers.
    const number = `${dev >> 8}:${dev & 0xff}`;
    if (devices.disk !== undefined) await symlink(join(root, 'disk'), join(root, 'numbers', number));
    assert.equal(await detectEncryption(dir, join(root, 'numbers')), expected);
  });
}
