import type { Readable, Writable } from 'node:stream';
import { MeshError } from '#protocols/errors.ts';
import type { TestService } from '#protocols/repositories/test-environment.ts';

/** Starts the Pods of sandboxes. */
export interface SandboxPods {
  /**
   * Resolves when all containers run.
   * @throws MeshError `sandbox-unavailable`, `cluster-unavailable`
   */
  start(spec: SandboxPodSpec, signal: AbortSignal): Promise<SandboxPod>;
  /** Whether the cluster would create the Job and its Pod, at least when its quota has room. Creates nothing. */
  admits(spec: SandboxPodSpec, signal: AbortSignal): Promise<boolean>;
}

export interface SandboxPodSpec {
  /** Of the container `tests`. */
  readonly image: string;
  readonly services: readonly TestService[];
  /** The first process of `tests`. The Job ends with it. */
  readonly command: readonly string[];
  /** Empty directories that `tests` and `helper` share. Their user owns them. */
  readonly sharedDirs: readonly string[];
  /** Read-only files of `tests`, by path. */
  readonly files: Readonly<Record<string, string>>;
  readonly memoryBytes: number;
  /** Limit of each volume. */
  readonly diskBytes: number;
  /** Disk space that the cluster reserves. */
  readonly diskRequestBytes: number;
  /** How long to wait for a quota, a machine and the images. */
  readonly startMs: number;
  /** From the creation of the Job. */
  readonly deadlineMs: number;
  /** Called while the cluster has no capacity for the Pod. */
  readonly onWait?: (() => void) | undefined;
}

/** `tests` has the repository's image. `helper` has mindmesh's, and runs no code of the repository. */
export type PodContainer = 'tests' | 'helper';

/** Only `helper` sees it. */
export const STORE_DIR = '/store';
/** Only `helper` can write to it. */
export const LEASE_DIR = '/run/mindmesh';

export interface SandboxPod {
  /** Names the digest of the image of `tests`. */
  readonly imageId: string;
  /**
   * @param signal closes the connection
   * @throws MeshError `cluster-refused`, `cluster-unavailable`
   */
  exec(container: PodContainer, argv: readonly string[], signal: AbortSignal): Promise<PodProcess>;
  /** Returns why the Pod no longer works; undefined if the cluster knows no reason. */
  findLoss(signal: AbortSignal): Promise<PodLoss | undefined>;
  /** Never rejects: a Job that stays ends by itself. */
  remove(): Promise<void>;
}

export interface PodLoss {
  readonly problem: string;
  /** The processes of `tests` exceeded its memory limit. */
  readonly isOutOfMemory?: boolean;
  /** A service has exited, which would happen again. */
  readonly isService?: boolean;
}

export interface PodProcess {
  readonly stdin: Writable;
  /** Must be read. */
  readonly stdout: Readable;
  /** The address from which this node reaches the cluster. */
  readonly localAddress: string | undefined;
  /** Never rejects. */
  readonly ended: Promise<PodProcessEnd>;
  /** Closes the connection. The process only sees the end of its input. */
  close(): void;
}

export interface PodProcessEnd {
  /** Undefined if the process did not start, or the connection broke. A broken connection can also give 0. */
  readonly exitCode: number | undefined;
  /** The end of its standard error, or else the cluster's message. */
  readonly errors: string;
}

/** With the reason `lost`, another Pod is tried. */
export function toLossError({ problem, isService }: PodLoss): MeshError {
  const facts = { problem, reason: 'lost' };
  if (!isService) return new MeshError('sandbox-unavailable', facts);
  const fix = 'Check its `env` and `user` in `.mindmesh.yaml`, and sandbox.jobs.serviceMemoryLimit.';
  return new MeshError('sandbox-unavailable', { problem }, { fix });
}
