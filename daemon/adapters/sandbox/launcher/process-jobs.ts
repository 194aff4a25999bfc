import { asMeshError, MeshError } from '#protocols/errors.ts';
import type { Trust } from '#protocols/events/event.ts';
import type { RunId } from '#protocols/work/run.ts';
import type { JobName, JobSpec, Jobs, ObservedJob } from '#roles/ports/runs/jobs.ts';
import { killOrphans } from '../shared/orphans.ts';
import { type JobSecrets, readSecrets } from './host-secrets.ts';
import { JobRoot } from './job-directories.ts';
import { JobOutput } from './job-output.ts';
import { ProcessJob } from './process-job.ts';
import { resolveJobPaths } from './programs.ts';

export interface ProcessJobsOptions {
  /** Parent of the jobs' directories: outside the node's data, on a disk. */
  readonly dir: string;
  /** The node's data and any other paths that no job may see. */
  readonly hidden: readonly string[];
  /** A directory for each Secret, with a file for each key. */
  readonly secretsDir?: string;
  /** Programs that jobs call and that may be anywhere on the node's `PATH`: the agent. */
  readonly programs: readonly string[];
  /** Maximum number of jobs that run at the same time; the others wait. */
  readonly atOnce: number;
  readonly memoryBytes: number;
  /**
   * Set only on machines without bubblewrap. Returns whether the run was requested on this node; only such runs are
   * started, without a sandbox.
   */
  readonly isOwn?: (run: RunId) => Promise<boolean>;
}

interface JobEntry {
  readonly order: JobSpec;
  readonly secrets: JobSecrets;
  readonly output: JobOutput;
  seen: ObservedJob;
  work?: ProcessJob;
  /** Resolves when no process of the job is running any more. */
  ended?: Promise<void>;
}

/** Authors who may not write to the repository. */
const UNTRUSTED_LEVELS: readonly Trust[] = ['stranger', 'bot'];
const UNTRUSTED_PROBLEM = 'the event is from an untrusted author, and local jobs share the node’s machine and network';
const UNTRUSTED_FIX = 'Run such jobs in Kubernetes (jobs.host), then run `mindmesh dlq retry EVENT`.';
const INSTALL_HINT = 'Install bubblewrap (`apt-get install bubblewrap`)';
const NO_SANDBOX_PROBLEM =
  'this machine has no sandbox, so it only runs agents that are started on this node with `mindmesh task`';
const NO_SANDBOX_FIX = `${INSTALL_HINT} and restart the node, or run jobs in Kubernetes (jobs.host).`;
const NO_SANDBOX_WARNING = `The agent runs without a sandbox, and can read and modify everything that the node’s user can. ${INSTALL_HINT}.`;
const MAX_PROCESSES = 1_024;
/** A run of several hours writes a few MiB. */
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;
/**
 * User of the jobs if the node runs as root, which would own the kernel's settings inside. No system assigns this id.
 * It is constant, because workspaces that outlive a restart belong to it.
 */
const JOB_USER_ID = 1_999_999_999;

/**
 * Runs jobs as processes of this machine, in bubblewrap if it is installed. They see their own directories, the system's
 * programs and the network, but nothing of the node. They end with the node, however that ends. Only for events of
 * people who may write to the repository (T6).
 */
export class ProcessJobs implements Jobs {
  readonly #options: ProcessJobsOptions;
  readonly #root: JobRoot;
  readonly #user = process.getuid?.() === 0 ? JOB_USER_ID : undefined;
  /** In order of creation. */
  readonly #jobs = new Map<JobName, JobEntry>();
  /** Removed jobs that are still saving their work. */
  readonly #ending = new Set<JobEntry>();
  readonly #listeners: (() => void)[] = [];
  #isOpen = false;

  constructor(options: ProcessJobsOptions) {
    this.#options = options;
    this.#root = new JobRoot({ dir: options.dir, user: this.#user });
  }

  async start(): Promise<void> {
    await killOrphans(this.#options.dir);
    await this.#root.clear();
    this.#isOpen = true;
    this.#schedule();
  }

  async stop(): Promise<void> {
    this.#isOpen = false;
    await Promise.all([...this.#jobs.values(), ...this.#ending].map(stopJob));
    await this.#root.close();
  }

  list(): readonly ObservedJob[] | undefined {
    return this.#isOpen ? [...this.#jobs.values()].map(({ seen }) => seen) : undefined;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async create(order: JobSpec): Promise<void> {
    const { name, run, attempt, trust } = order;
    if (UNTRUSTED_LEVELS.includes(trust))
      throw new MeshError('job-refused', { job: name, problem: UNTRUSTED_PROBLEM }, { fix: UNTRUSTED_FIX });
    const isBare = this.#options.isOwn !== undefined;
    if (isBare && !(await this.#options.isOwn?.(run)))
      throw new MeshError('job-refused', { job: name, problem: NO_SANDBOX_PROBLEM }, { fix: NO_SANDBOX_FIX });
    const secrets = await readSecrets(order, this.#options.secretsDir);
    await this.#root.open();
    if (this.#jobs.has(name)) return;
    const output = new JobOutput(this.#root.outputPath(name));
    const seen: ObservedJob = { name, run, attempt, state: 'pending', ...(isBare && { warning: NO_SANDBOX_WARNING }) };
    this.#jobs.set(name, { order, secrets, output, seen });
    this.#schedule();
  }

  async remove(name: JobName): Promise<void> {
    const job = this.#jobs.get(name);
    if (job === undefined) return;
    this.#jobs.delete(name);
    if (job.seen.state === 'running') this.#ending.add(job);
    this.#schedule();
    await stopJob(job);
    this.#ending.delete(job);
    await this.#root.remove(name);
    this.#schedule();
  }

  async *output(
    name: JobName,
    options: { readonly follow: boolean; readonly signal: AbortSignal },
  ): AsyncIterable<string> {
    const job = this.#jobs.get(name);
    if (job === undefined)
      throw new MeshError(
        'not-found',
        { what: 'job', id: name },
        { fix: 'The job may have been deleted. Run `mindmesh runs` to see the state of its run.' },
      );
    yield* job.output.read(options);
  }

  /** Starts the queued jobs that can run now, and notifies listeners. */
  #schedule(): void {
    const jobs = this.#isOpen ? [...this.#jobs.values()] : [];
    const running = [...jobs.filter(({ seen }) => seen.state === 'running'), ...this.#ending];
    const busyWorkspaces = new Set(running.flatMap(({ order }) => order.workspace ?? []));
    let freeSlots = this.#options.atOnce - running.length;
    for (const job of jobs.filter(({ seen }) => seen.state === 'pending')) {
      const { workspace } = job.order;
      const isWorkspaceBusy = workspace !== undefined && busyWorkspaces.has(workspace);
      if (freeSlots > 0 && !isWorkspaceBusy) {
        freeSlots -= 1;
        if (workspace !== undefined) busyWorkspaces.add(workspace);
        job.ended = this.#run(job);
      } else {
        const reason = isWorkspaceBusy
          ? 'Another run is using the workspace'
          : 'This node is running its maximum number of jobs (jobs.atOnce)';
        job.seen = { ...job.seen, problem: { reason: 'unplaceable', message: `${reason}, so the job is queued.` } };
      }
    }
    for (const listener of this.#listeners) listener();
  }

  async #run(job: JobEntry): Promise<void> {
    const { problem: _, ...seen } = job.seen;
    job.seen = { ...seen, state: 'running' };
    try {
      const work = await this.#start(job);
      const ended = await work?.ended;
      // Readers of the output see its end before the job's state changes.
      await job.output.end();
      job.seen = { ...job.seen, ...ended };
    } catch (error) {
      await job.output.end();
      const { message, fix } = asMeshError(error);
      job.seen = { ...job.seen, state: 'failed', problem: { reason: 'unplaceable', message: `${message}. ${fix}` } };
    }
    this.#schedule();
  }

  async #start(job: JobEntry): Promise<ProcessJob | undefined> {
    const { order, secrets, output } = job;
    const { hidden, programs, memoryBytes, isOwn } = this.#options;
    const folders = await this.#root.createFolders(order, secrets.git);
    const places = isOwn === undefined ? await resolveJobPaths(hidden, programs) : undefined;
    // The job may have been removed in the meantime.
    if (!this.#isOpen || this.#jobs.get(order.name) !== job) return undefined;
    job.work = new ProcessJob(
      {
        order,
        folders,
        places,
        fromSecrets: secrets.env,
        user: this.#user,
        mark: this.#options.dir,
        bounds: { deadlineMs: order.deadlineMs, memoryBytes, processes: MAX_PROCESSES, outputBytes: MAX_OUTPUT_BYTES },
      },
      { output },
    );
    return job.work;
  }
}

async function stopJob({ work, ended, output }: JobEntry): Promise<void> {
  work?.end();
  // A queued job has its file open too, and Node ends the process if it collects an open file.
  await (ended ?? output.end());
}
