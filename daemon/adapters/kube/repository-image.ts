import { JOB_PATHS, type JobSpec } from '#roles/ports/runs/jobs.ts';

// The parts of a Pod whose agent works in a repository's image, which contains neither the agent nor its Node.

/** Name of the init container that copies both from `jobs.image`, and of the volume that receives them. */
export const COPY_AGENT = 'copy-agent';
export const AGENT_DIR = '/opt/mindmesh-agent';

export const COPY_COMMAND = ['node', `${JOB_PATHS.CONFIG_DIR}/copy-agent.mjs`] as const;
export const ENTER_COMMAND = ['bash', `${JOB_PATHS.CONFIG_DIR}/enter-image.sh`] as const;

/** Most images have no account for the Pod's user. Without one, ssh fails, and Java finds no home directory. */
export const PASSWD_MOUNT = { name: 'config', mountPath: '/etc/passwd', subPath: 'passwd', readOnly: true } as const;

export function buildPasswdFile(userId: number, home: string): Record<string, string> {
  const accounts = [
    'root:x:0:0::/root:/bin/bash',
    `agent:x:${userId}:${userId}::${home}:/bin/bash`,
    'nobody:x:65534:65534::/nonexistent:/usr/sbin/nologin',
  ];
  return { [PASSWD_MOUNT.subPath]: `${accounts.join('\n')}\n` };
}

/** Returns the init container without its image and limits. It gets no key or token of the run. */
export function buildCopyContainer({ env }: Pick<JobSpec, 'env'>) {
  return {
    name: COPY_AGENT,
    command: COPY_COMMAND,
    env: [
      { name: 'AGENT', value: env.AGENT ?? '' },
      { name: 'AGENT_DIR', value: AGENT_DIR },
    ],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      { name: 'config', mountPath: JOB_PATHS.CONFIG_DIR, readOnly: true },
      { name: COPY_AGENT, mountPath: AGENT_DIR },
    ],
  };
}
