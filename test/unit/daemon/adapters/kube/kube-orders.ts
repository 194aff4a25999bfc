import type { JobSettings } from '../../../../../daemon/adapters/kube/job-manifest.ts';
import { RunIdSchema } from '../../../../../protocols/work/run.ts';
import type { JobSpec } from '../../../../../roles/ports/runs/jobs.ts';

const run = RunIdSchema.parse('mm-0123456789abcdef0123');

/** The order for a code run, as the host receives it. */
export function jobOrder(fields: Partial<JobSpec> = {}): JobSpec {
  return {
    name: `${run}-1`,
    run,
    attempt: 1,
    files: { 'container.sh': 'echo hello\n', 'CLAUDE.md': '# Task 7\n' },
    env: { REPO_URL: 'git@github.com:acme/trader.git', WORK_DIR: '.' },
    secrets: { ANTHROPIC_AUTH_TOKEN: 'run-token-0123456789' },
    gitSecrets: ['github-ssh-ada'],
    envFromSecrets: [{ name: 'NPM_TOKEN', secretName: 'npm', secretKey: 'token' }],
    workspace: 'trader-task-7-0a1b2c3d',
    deadlineMs: 7_200_000,
    trust: 'member',
    ...fields,
  };
}

export const JOB_SETTINGS: JobSettings = {
  image: 'mindmesh-agent:0.1.0',
  ttl: 1_800_000,
  memoryRequest: '2Gi',
  memoryLimit: '4Gi',
  cpuRequest: '1',
  cpuLimit: '2',
  workspaceSize: '10Gi',
};

/** Settings with an editor beside each agent. */
export const EDITED: JobSettings = {
  ...JOB_SETTINGS,
  editor: { enabled: 'on', image: 'mindmesh-editor:0.1.0', memoryLimit: '1Gi' },
};
