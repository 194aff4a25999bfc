import { cpSync, mkdirSync, mkdtempDisposableSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import type { Platform } from './platforms.ts';
import { fillReleaseFolder } from './release-folder.ts';

const ROOT = join(import.meta.dirname, '../../..');

/**
 * Writes a Debian package with the daemon, its own Node, a systemd unit and an initial configuration.
 * @param compression default: xz, which takes ten seconds
 */
export async function writeDebianPackage(
  file: string,
  version: string,
  platform: Platform,
  compression: 'xz' | 'none' = 'xz',
): Promise<void> {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-debian-'));
  await fillReleaseFolder(join(dir.path, 'usr/lib/mindmesh'), platform);
  mkdirSync(join(dir.path, 'usr/bin'));
  for (const program of ['mindmesh', 'kubectl-mindmesh'])
    symlinkSync(`../lib/mindmesh/bin/${program}`, join(dir.path, 'usr/bin', program));
  copy('mindmesh.service', join(dir.path, 'usr/lib/systemd/system/mindmesh.service'));
  copy('mindmesh.yaml', join(dir.path, 'etc/mindmesh/mindmesh.yaml'));
  const manual = join(dir.path, 'usr/share/doc/mindmesh');
  for (const page of readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })) {
    if (page.endsWith('.md')) cpSync(join(ROOT, 'docs', page), join(manual, page));
  }
  cpSync(join(ROOT, 'LICENSE'), join(manual, 'copyright'));
  writeControl(join(dir.path, 'DEBIAN'), version, platform);
  // Higher levels take four times as long and save only a tenth.
  runProgram('dpkg-deb', ['--build', '--root-owner-group', `-Z${compression}`, '-z1', dir.path, file]);
}

function copy(name: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  cpSync(join(import.meta.dirname, name), to);
}

/** See https://www.debian.org/doc/debian-policy/ch-controlfields.html */
function writeControl(folder: string, version: string, { debian }: Platform): void {
  mkdirSync(folder);
  const fields = {
    Package: 'mindmesh',
    Version: version,
    Architecture: debian,
    Maintainer: 'the mindmesh authors <mindmesh@localhost>',
    Section: 'net',
    Priority: 'optional',
    Depends: 'libc6 (>= 2.28), libstdc++6, libatomic1, adduser',
    Recommends: 'git, bubblewrap',
    Description:
      'peer-to-peer mesh of agents\n Receives webhooks, assigns each event to a node, and runs agents for it.',
  };
  const lines = Object.entries(fields).map(([name, value]) => `${name}: ${value}\n`);
  writeFileSync(join(folder, 'control'), lines.join(''));
  writeFileSync(join(folder, 'conffiles'), '/etc/mindmesh/mindmesh.yaml\n');
  for (const [name, script] of Object.entries(SCRIPTS)) {
    writeFileSync(join(folder, name), `#!/bin/sh\nset -e\n${script}`, { mode: 0o755 });
  }
}

/** See https://www.debian.org/doc/debian-policy/ch-maintainerscripts.html */
const SCRIPTS = {
  postinst: `if [ "$1" = configure ]; then
  adduser --quiet --system --group --home /var/lib/mindmesh --no-create-home mindmesh
  # Secrets beside the configuration are for the daemon alone.
  chown root:mindmesh /etc/mindmesh
  chmod 750 /etc/mindmesh
  install -d -o mindmesh -g mindmesh -m 700 /var/cache/mindmesh
  if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    if [ -e /run/mindmesh-was-running ]; then
      rm /run/mindmesh-was-running
      systemctl start mindmesh
    fi
  fi
  if [ -z "$2" ]; then
    echo "mindmesh is installed. Connect it with 'sudo mindmesh init', then start it: systemctl enable --now mindmesh"
  fi
fi
`,
  // A node loads parts of its code lazily, so it is stopped before its files are replaced.
  prerm: `if [ -d /run/systemd/system ] && [ "$1" = upgrade ]; then
  if systemctl --quiet is-active mindmesh; then touch /run/mindmesh-was-running; fi
  systemctl stop mindmesh
elif [ -d /run/systemd/system ] && [ "$1" = remove ]; then
  systemctl disable --now mindmesh
fi
`,
  postrm: `if [ "$1" = purge ]; then
  rm -rf /var/lib/mindmesh /var/cache/mindmesh
fi
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
fi
`,
} as const;
