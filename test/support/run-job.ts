import { spawn } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, mkdtempSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { RenderedRun } from '../../agents/runs/controller/render.ts';
import { JOB_PATHS } from '../../roles/ports/runs/jobs.ts';
import { needTool } from '../host/need.ts';

export interface JobSurroundings {
  /** Folder of the test, which also removes it. */
  readonly dir: string;
  /** Outlives the job. Default: a new one. */
  readonly workspace?: string;
  readonly secrets?: Readonly<Record<string, string>>;
  /** Values by Secret name and key. */
  readonly gitSecrets?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Folders with programs; the first one is first in PATH. */
  readonly programs?: readonly string[];
}

export interface RunningJob {
  /** Sends SIGTERM as a cancellation does, with a deadline. */
  stop(): Promise<void>;
  /** Kills the job as if its machine had failed. */
  kill(): Promise<void>;
  /** All output so far. */
  output(): string;
  readonly ended: Promise<EndedJob>;
}

export interface EndedJob {
  readonly code: number | null;
  readonly output: string;
  /** `last_pr.json`; empty if there is none. */
  readonly left: string;
  /** The termination message that Kubernetes would keep. */
  readonly terminationMessage: string;
}

/**
 * Runs a job's container.sh as its container would: unprivileged, on a read-only root, with all folders where
 * JOB_PLACES says. The network is that of the test.
 */
export function startJob({ files, env }: Pick<RenderedRun, 'files' | 'env'>, around: JobSurroundings): RunningJob {
  needTool('bwrap');
  const dir = mkdtempSync(join(around.dir, 'job-'));
  const places = { config: join(dir, 'config'), state: join(dir, 'state'), secrets: join(dir, 'secrets') };
  for (const folder of Object.values(places)) mkdirSync(folder);
  const workspace = around.workspace ?? join(dir, 'workspace');
  mkdirSync(workspace, { recursive: true });
  const log = join(dir, 'termination-log');
  writeFileSync(log, '');
  writeFileSync(join(dir, 'passwd'), 'agent:x:1000:1000::/home/agent:/bin/sh\n');
  writeAll(places.config, files);
  for (const [name, keys] of Object.entries(around.gitSecrets ?? {})) writeAll(join(places.secrets, name), keys);
  const programs = [...(around.programs ?? []), dirname(process.execPath)];
  const args = [
    ...['--unshare-user', '--unshare-pid', '--as-pid-1', '--die-with-parent', '--uid', '1000', '--gid', '1000'],
    ...['--info-fd', '3'],
    ...['--ro-bind', '/usr', '/usr', '--ro-bind', '/etc', '/etc', ...['/bin', '/lib', '/lib64'].flatMap(rootArgs)],
    // ssh needs an entry for its user.
    ...['--ro-bind', join(dir, 'passwd'), '/etc/passwd'],
    ...['--proc', '/proc', '--dev', '/dev', '--tmpfs', '/tmp', '--tmpfs', '/home/agent'],
    ...['--ro-bind', places.config, JOB_PATHS.CONFIG_DIR, '--ro-bind', places.secrets, JOB_PATHS.GIT_SECRETS_DIR],
    ...['--bind', workspace, JOB_PATHS.WORKSPACE_DIR, '--bind', places.state, JOB_PATHS.STATE_DIR],
    ...['--bind', log, JOB_PATHS.LEFT_FILE],
    // npm programs are links into their packages.
    ...programs.map((folder) => folder.replace(/\/\.bin$/, '')).flatMap((folder) => ['--ro-bind', folder, folder]),
    ...['--remount-ro', '/', '--chdir', '/', 'bash', `${JOB_PATHS.CONFIG_DIR}/container.sh`],
  ];
  const variables = { PATH: [...programs, '/usr/bin', '/bin'].join(':'), HOME: '/home/agent', TMPDIR: '/tmp' };
  const child = spawn('bwrap', args, {
    env: { ...variables, ...env, ...around.secrets },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  const [, stdout, stderr, info] = child.stdio as unknown as [null, Readable, Readable, Readable];
  const said: string[] = [];
  for (const stream of [stdout, stderr]) stream.on('data', (part) => said.push(String(part)));
  const output = () => said.join('');
  const ended = new Promise<EndedJob>((resolve) => {
    child.once('close', (code) => {
      const kept = [join(places.state, 'last_pr.json'), log].map((file) =>
        existsSync(file) ? readFileSync(file, 'utf8') : '',
      );
      resolve({ code, output: output(), left: kept[0] ?? '', terminationMessage: kept[1] ?? '' });
    });
  });
  const started = text(info).then((json): number => JSON.parse(json)['child-pid']);
  return {
    output,
    ended,
    stop: async () => void process.kill(await started, 'SIGTERM'),
    kill: async () => {
      child.kill('SIGKILL');
      await ended;
    },
  };
}

function writeAll(folder: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
}

/** A link into /usr on most machines, a separate folder on others. */
function rootArgs(path: string): string[] {
  if (!existsSync(path)) return [];
  return lstatSync(path).isSymbolicLink() ? ['--symlink', readlinkSync(path), path] : ['--ro-bind', path, path];
}
