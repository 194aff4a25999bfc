import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { needRoot, needTool, runTool } from './need.ts';

const UNIT = `[Service]
WorkingDirectory=/root
ExecStart=/bin/bash -e /root/script.sh
StandardOutput=file:/root/output
StandardError=inherit
ExecStopPost=/bin/systemctl poweroff --force
`;

/** Has the links by which this machine enables its services, sockets and timers. */
const UNITS = '/etc/systemd/system';
const SERVICES = `${UNITS}/multi-user.target.wants`;

/**
 * Boots systemd on a copy of this machine's files, without its network and services, runs a script there as root, and
 * returns what it printed. Nothing that it does is left on this machine.
 * @param removed programs that the copy lacks
 */
export function onSystemdMachine(
  dir: string,
  script: string,
  { files = {}, removed = [] }: { files?: Readonly<Record<string, string>>; removed?: readonly string[] } = {},
): string {
  needRoot('a machine with systemd');
  needTool('systemd-nspawn');
  const [disk, root] = [join(dir, 'disk'), join(dir, 'disk/root')];
  mkdirSync(disk);
  runTool('mount', ['-t', 'tmpfs', 'tmpfs', disk]);
  try {
    for (const folder of ['changes', 'work', 'root']) mkdirSync(join(disk, folder));
    const layers = `lowerdir=/,upperdir=${join(disk, 'changes')},workdir=${join(disk, 'work')}`;
    runTool('mount', ['-t', 'overlay', 'overlay', '-o', layers, root]);
    for (const path of ['/etc/machine-id', UNITS, ...removed]) {
      rmSync(join(root, path), { recursive: true, force: true });
    }
    // Without an id this would be a first boot, at which systemd enables every installed service, such as a web server.
    writeFileSync(join(root, 'etc/machine-id'), `${randomBytes(16).toString('hex')}\n`);
    mkdirSync(join(root, SERVICES), { recursive: true });
    writeFileSync(join(root, SERVICES, '../script.service'), UNIT);
    symlinkSync('../script.service', join(root, SERVICES, 'script.service'));
    // There is no network to wait for.
    symlinkSync('/dev/null', join(root, SERVICES, '../systemd-networkd-wait-online.service'));
    writeFileSync(join(root, 'root/script.sh'), script);
    for (const [path, from] of Object.entries(files)) writeFileSync(join(root, path), readFileSync(from));
    const boot = ['--register=no', '--keep-unit', '--private-network', '--kill-signal=SIGRTMIN+3', '--boot'];
    const { stdout, stderr } = spawnSync(
      'systemd-nspawn',
      ['--quiet', '--directory', root, ...boot, 'systemd.unit=multi-user.target'],
      { encoding: 'utf8', timeout: 300_000, stdio: ['ignore', 'pipe', 'pipe'] },
    );
    try {
      return readFileSync(join(root, 'root/output'), 'utf8');
    } catch {
      throw new Error(`the script did not run: ${stdout}${stderr}`);
    }
  } finally {
    spawnSync('umount', [root]);
    runTool('umount', [disk]);
  }
}
