import { readFile } from 'node:fs/promises';
import { MeshError } from '#protocols/errors.ts';

/** Returns the value of a kernel setting such as `user.max_user_namespaces`; undefined if there is none. */
export type ReadSysctl = (name: string) => Promise<string | undefined>;

/** What bubblewrap prints if it cannot create a namespace, or has no capabilities in it. */
const NAMESPACE_DENIED =
  /^bwrap: (?:No permissions to creat|Creating new namespace failed|setting up [ug]id map|loopback: Failed RTM_NEW|Failed to make \/ slave)/m;

const RESTRICTIONS = [
  { name: 'kernel.apparmor_restrict_unprivileged_userns', denies: '1', allows: '0', by: 'AppArmor' },
  { name: 'kernel.unprivileged_userns_clone', denies: '0', allows: '1', by: 'the kernel' },
  { name: 'user.max_user_namespaces', denies: '0', allows: '15000', by: 'the kernel' },
] as const;

/** Returns the error for a sandbox that did not start, with the setting that prevents it. */
export async function explainSetupFailure(output: string, read: ReadSysctl = readSysctl): Promise<MeshError> {
  const problem = output.trim().slice(0, 300);
  if (!NAMESPACE_DENIED.test(output)) return new MeshError('sandbox-missing', { problem });
  for (const { name, denies, allows, by } of RESTRICTIONS) {
    if ((await read(name)) !== denies) continue;
    const fix = `Run \`sudo sysctl ${name}=${allows}\`, and add that setting to a file in /etc/sysctl.d/ to keep it after a reboot.`;
    return new MeshError('sandbox-missing', { problem: `${by} forbids user namespaces (${problem})` }, { fix });
  }
  const fix = 'Allow user namespaces. In a container, use seccomp and AppArmor profiles that permit them.';
  return new MeshError('sandbox-missing', { problem: `user namespaces are not permitted (${problem})` }, { fix });
}

async function readSysctl(name: string): Promise<string | undefined> {
  return (await readFile(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').catch(() => undefined))?.trim();
}
