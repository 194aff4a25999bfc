import { hasTool } from '../../ci/tools.ts';

/** Programs that a cluster calls → the Debian packages that contain them. */
const TOOLS = {
  'apt-get': 'apt',
  'dpkg-deb': 'dpkg',
  ip: 'iproute2',
  nsenter: 'util-linux',
  openssl: 'openssl',
  tar: 'tar',
  unshare: 'util-linux',
};

/** @throws Error with the missing prerequisite of a local cluster, and the fix */
export function checkMachine(): void {
  const advice = 'To use your own cluster, set KUBECONFIG and run npm run test:cluster.';
  if (process.platform !== 'linux')
    throw new Error(`a local cluster requires Linux, but this is ${process.platform}. ${advice}`);
  if (process.getuid?.() !== 0) {
    throw new Error(
      `a cluster creates networks and control groups, which requires root: run the command with sudo. ${advice}`,
    );
  }
  const missing = Object.entries(TOOLS).filter(([tool]) => !hasTool(tool));
  if (missing.length === 0) return;
  const packages = [...new Set(missing.map(([, name]) => name))].join(' ');
  throw new Error(
    `a cluster needs ${missing.map(([tool]) => tool).join(', ')}: apt-get install ${packages}. ${advice}`,
  );
}
