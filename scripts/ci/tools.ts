import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

/** Programs in PATH, or files by their absolute path, that tests need → the Debian packages that contain them. */
export const TOOLS = {
  '/etc/protocols': 'netbase',
  '/usr/aarch64-linux-gnu/lib/libatomic.so.1': 'libatomic1-arm64-cross',
  '/usr/aarch64-linux-gnu/lib/libstdc++.so.6': 'libstdc++6-arm64-cross',
  '/usr/bin/pytest-3': 'python3-pytest',
  '/usr/lib/python3/dist-packages/pip': 'python3-pip',
  '/usr/sbin/sshd': 'openssh-server',
  '/usr/share/doc/python3-venv': 'python3-venv',
  '/usr/share/i18n/locales': 'locales',
  '/usr/share/keyrings/debian-archive-keyring.gpg': 'debian-archive-keyring',
  'aarch64-linux-gnu-strip': 'binutils-aarch64-linux-gnu',
  bash: 'bash',
  buildah: 'buildah',
  bwrap: 'bubblewrap',
  caddy: 'caddy',
  cargo: 'cargo',
  cc: 'gcc libc6-dev',
  chromium: 'chromium',
  curl: 'curl',
  dash: 'dash',
  'dpkg-deb': 'dpkg',
  faketime: 'faketime',
  fish: 'fish',
  fsfreeze: 'util-linux',
  git: 'git',
  go: 'golang-go',
  ip: 'iproute2',
  javac: 'default-jdk-headless',
  make: 'make',
  'mkfs.ext4': 'e2fsprogs',
  mmdebstrap: 'mmdebstrap',
  mount: 'mount',
  mvn: 'maven',
  'nats-server': 'nats-server',
  openssl: 'openssl',
  prometheus: 'prometheus',
  'prometheus-alertmanager': 'prometheus-alertmanager',
  promtool: 'prometheus',
  python3: 'python3',
  'qemu-aarch64': 'qemu-user',
  'redis-server': 'redis-server',
  rsync: 'rsync',
  skopeo: 'skopeo',
  ssh: 'openssh-client',
  'systemd-nspawn': 'systemd-container',
  umount: 'mount',
  zsh: 'zsh',
} as const satisfies Record<string, string>;

export type Tool = keyof typeof TOOLS;

/** Tools for which PATH often has only the shim of a version manager → an argument that shows whether they run. */
const PROBES: Partial<Record<Tool, string>> = {
  cargo: '--version',
  go: 'version',
  javac: '-version',
  mvn: '--version',
  python3: '--version',
};

/** Returns what root needs to run this user's tools, as `NAME=VALUE`: sudo resets PATH and HOME. */
export function listToolVariables(env = process.env, home = homedir()): string[] {
  return [`PATH=${env.PATH}`, `RUSTUP_HOME=${env.RUSTUP_HOME || join(home, '.rustup')}`];
}

/** Fails for a tool that is in PATH but does not run. Installing its package would not help: the shim comes first. */
export function checkTools(tools: readonly Tool[], env = process.env): void {
  for (const tool of new Set(tools)) {
    const probe = PROBES[tool];
    if (probe === undefined) continue;
    const { status, stderr, error } = spawnSync(tool, [probe], { env, encoding: 'utf8' });
    if (status === 0) continue;
    const fix = `Repair ${tool}, or remove it from PATH so that the package ${TOOLS[tool]} is used.`;
    throw new Error(`${tool} ${probe} failed: ${error?.message ?? stderr.trim()}\n${fix}`);
  }
}

export function hasTool(tool: string): boolean {
  if (tool.startsWith('/')) return existsSync(tool);
  return (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, tool)));
}

/** Installs the Debian packages of the tools that are missing. */
export function installTools(tools: readonly Tool[]): void {
  const packages = [...new Set(tools.filter((tool) => !hasTool(tool)).flatMap((tool) => TOOLS[tool].split(' ')))];
  if (packages.length === 0) return;
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  for (const args of [['update'], ['install', '--yes', '--no-install-recommends', ...packages]]) {
    const { status, error } = spawnSync('apt-get', ['-qq', ...args], { env, stdio: ['ignore', 'ignore', 'inherit'] });
    if (status !== 0)
      throw new Error(`apt-get failed; install these packages: ${packages.join(' ')}`, { cause: error });
  }
}
