import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Programs that tests below test/host call → the Debian packages that contain them; `.ci/run` installs the same. */
const PACKAGES = {
  bash: 'bash',
  bwrap: 'bubblewrap',
  caddy: 'caddy',
  cargo: 'cargo',
  cc: 'gcc libc6-dev',
  chromium: 'chromium',
  dash: 'dash',
  'dpkg-deb': 'dpkg',
  fish: 'fish',
  ip: 'iproute2',
  go: 'golang-go',
  git: 'git',
  mount: 'mount',
  mvn: 'maven default-jdk-headless',
  'nats-server': 'nats-server',
  openssl: 'openssl',
  prometheus: 'prometheus',
  'prometheus-alertmanager': 'prometheus-alertmanager',
  promtool: 'prometheus',
  python3: 'python3 python3-pip python3-pytest python3-venv',
  'redis-server': 'redis-server',
  skopeo: 'skopeo',
  ssh: 'openssh-client',
  'systemd-nspawn': 'systemd-container',
  umount: 'mount',
  zsh: 'zsh',
} as const satisfies Record<string, string>;

/** Fails instead of skipping: a test that did not run must not look as if it had passed. */
export function needTool(name: keyof typeof PACKAGES): void {
  const found = (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, name)));
  assert.ok(found, `this test needs ${name}, which is not in PATH: apt-get install ${PACKAGES[name]}`);
}

/** @param what what the test needs root for */
export function needRoot(what: string): void {
  assert.equal(process.getuid?.(), 0, `${what} needs root: run npm run test:host as root, or with sudo`);
}

/** Runs a tool, and fails with its output if it does not succeed. */
export function runTool(
  name: keyof typeof PACKAGES,
  args: readonly string[],
  { advice = '', env = {} }: { readonly advice?: string; readonly env?: Readonly<Record<string, string>> } = {},
): void {
  needTool(name);
  const { status, stderr, error } = spawnSync(name, args, { encoding: 'utf8', env: { ...process.env, ...env } });
  assert.equal(status, 0, `${name} ${args.join(' ')}: ${error?.message ?? stderr.trim()}. ${advice}`.trim());
}
