import type { Trust } from '#protocols/events/event.ts';
import type { RunId } from '#protocols/work/run.ts';

/**
 * Runs coding agents, as Jobs of the node's cluster or as processes of the node. Both use the same run records and
 * decisions.
 */
export interface Jobs {
  /**
   * Returns all jobs of this cluster's runs as last seen, including ended ones until they are removed. Returns
   * undefined while this is unknown. A job missing from the list counts as lost.
   */
  list(): readonly ObservedJob[] | undefined;
  /** Calls `listener` when a job has changed, and once `list` is known. */
  onChange(listener: () => void): void;
  /**
   * Resolves once `list` includes the job. Idempotent: an existing job of that name is unchanged.
   * @throws MeshError `job-refused` with the reason of the host: quota, permission or an invalid job. Other errors may
   * be retried.
   */
  create(spec: JobSpec, signal: AbortSignal): Promise<void>;
  /** Ends the job if it still runs. Does nothing if it does not exist. */
  remove(name: JobName, signal: AbortSignal): Promise<void>;
  /**
   * Yields the job's output from the beginning, as it arrives. Ends with the job, or after the existing output without
   * `follow`.
   * @throws MeshError `not-found` once the job is gone
   */
  output(name: JobName, options: { readonly follow: boolean; readonly signal: AbortSignal }): AsyncIterable<string>;
}

/** `<run>-<attempt>` (E1). */
export type JobName = `${RunId}-${number}`;

export interface ObservedJob {
  readonly name: JobName;
  readonly run: RunId;
  readonly attempt: number;
  readonly state: 'pending' | 'running' | 'succeeded' | 'failed';
  /** Why the job waits or failed: a code for decisions, and a sentence with the fix for people. */
  readonly problem?: { readonly reason: JobProblem; readonly message: string };
  /** Something people should know even if the job succeeds: a sentence with the fix. */
  readonly warning?: string;
  readonly exitCode?: number;
  /** The agent's result for the daemon: JSON that matches `LastPrSchema`, at most 4 KiB. Untrusted. */
  readonly left?: string;
}

/**
 * Reason why a job failed:
 * - exit: the agent failed
 * - memory, deadline: a limit was exceeded
 * - image: no image of that name exists
 * - lost: its machine is unavailable, or someone removed the job
 * - unplaceable: no capacity, or a quota
 */
export type JobProblem = 'exit' | 'memory' | 'deadline' | 'image' | 'lost' | 'unplaceable';

/**
 * Where `container.sh` reads and writes its files. A host that uses other paths sets variables of these names. `HOME`
 * is a directory that belongs to the job and is deleted with it; keys are copied there.
 */
export const JOB_PATHS = {
  /** `files` */
  CONFIG_DIR: '/config',
  /** Repositories, and the agent's memory. */
  WORKSPACE_DIR: '/workspace',
  /** `last_pr.json` */
  STATE_DIR: '/state',
  /** One directory for each of `gitSecrets`, with one file for each key of the Secret. */
  GIT_SECRETS_DIR: '/git-secrets',
  /** File that also receives `last_pr.json`. Kubernetes keeps its content after the job's Pod has ended. */
  LEFT_FILE: '/dev/termination-log',
} as const;

/** Everything a host needs to start a job. */
export interface JobSpec {
  readonly name: JobName;
  readonly run: RunId;
  readonly attempt: number;
  /** Content of /config: rendered and checked, without secrets. The job runs `bash /config/container.sh`. */
  readonly files: Readonly<Record<string, string>>;
  /**
   * The repository's image, in Kubernetes. `files` then has `copy-agent.mjs`, which runs in `jobs.image` first, and
   * `enter-image.sh`, which starts `container.sh`.
   */
  readonly image?: string;
  /** Contains no secrets. */
  readonly env: Readonly<Record<string, string>>;
  /**
   * Variables that may only be stored in a Secret: the run's token for the model gateway, and a git token valid for one
   * hour.
   */
  readonly secrets: Readonly<Record<string, string>>;
  /** A PEM file with all certificate authorities that the job trusts. Absent: those of its system. */
  readonly authorities?: string;
  /** Secrets of the host that are mounted for git, such as `github-ssh-<user>`. */
  readonly gitSecrets: readonly string[];
  readonly envFromSecrets: readonly {
    readonly name: string;
    readonly secretName: string;
    readonly secretKey: string;
  }[];
  /** Names a workspace that outlives the job, for runs that may be resumed. Absent: the workspace starts empty. */
  readonly workspace?: string;
  readonly deadlineMs: number;
  /** Trust level of the person behind the event. A host may give each level its own resources. */
  readonly trust: Trust;
}
