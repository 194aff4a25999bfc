import type { Server } from 'node:http';
import { MeshError } from '#protocols/errors.ts';
import type { TestService } from '#protocols/repositories/test-environment.ts';
import type { SandboxCommand, SandboxResult } from '#roles/ports/code/workspace.ts';
import type { Toolchain } from '../shared/bubblewrap-args.ts';
import type { InstalledRuntime, RuntimeKind } from '../shared/runtimes.ts';

/** Where the commands of repositories run: in bubblewrap, or in Kubernetes Jobs. */
export interface Sandboxes {
  /** Whether a repository gets its image and services. Otherwise commands use the programs of this machine. */
  readonly hasImages: boolean;
  /**
   * Checks that a sandbox starts, before there is work for it.
   * @throws MeshError `sandbox-missing`
   */
  check(): Promise<void>;
  /** Starts nothing yet. Calls with the same key share what runs. */
  open(spec: SandboxSpec): Sandbox;
  /** Removes what the sandboxes keep running between commands. */
  close(): Promise<void>;
}

export interface SandboxSpec {
  /** Identifies the workspace. */
  readonly key: string;
  readonly services: readonly TestService[];
  findImage(signal: AbortSignal): Promise<string>;
}

/**
 * Runs the commands of one workspace, one at a time. It shares the kernel of its machine, so code from untrusted
 * authors must not run in it (T6). Methods throw MeshError `sandbox-missing` or `sandbox-unavailable` if it does not work.
 */
export interface Sandbox {
  /** Space of an installation in each of its directories. */
  readonly packageRoomBytes: number;
  /** Known after `start`. Absent if commands use the programs of this machine. */
  readonly image?: string | undefined;
  /** Call before each use. */
  start(content: Pick<SandboxContent, 'isBase'>, signal: AbortSignal): Promise<void>;
  /** Returns a text that changes with the programs that commands find. */
  identify(): Promise<string>;
  /** Returns the versions of a language that a command can get: the default first, then the newest first. */
  listRuntimes(kind: RuntimeKind): Promise<readonly InstalledRuntime[]>;
  /**
   * Runs a command without a network. Its processes end with it, and what it wrote is discarded.
   * @param tree directory whose files are copied for the command
   * @throws MeshError `path-outside` for a directory outside the tree
   */
  run(
    tree: string | undefined,
    command: SandboxCommand,
    signal: AbortSignal,
    content?: SandboxContent,
  ): Promise<SandboxResult>;
  /** Runs the steps of `work` with a proxy on `PROXY_PORT`, and then packs what they left. */
  install<T>(plan: InstallationPlan, work: (send: SendStep) => Promise<T>): Promise<Installed<T>>;
  close(): Promise<void>;
}

/** A tar archive from an earlier sandbox, and the memory it needs inside the working tree and outside it. */
export interface SandboxArchive {
  readonly file: string;
  readonly treeBytes: number;
  readonly packageBytes: number;
}

/** Additional content of a sandbox. The repository's files take precedence. */
export interface SandboxContent {
  /** No file is from a proposed change. Only such installations are cached, so they share nothing with the others. */
  readonly isBase?: boolean;
  readonly archives?: readonly SandboxArchive[];
  /** Directories whose content is copied into the working tree. */
  readonly folders?: readonly string[];
  /** Directories whose content is copied last, in this order, over the repository's files. */
  readonly overlays?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Mounted besides the default ones. `env` puts their programs into `PATH`. */
  readonly toolchains?: readonly Toolchain[];
}

export interface InstallationPlan {
  /** Directory with the files of the repository. */
  readonly tree: string;
  readonly content: SandboxContent;
  /** Gets the connections to the proxy. Not listening. */
  readonly gate: Server;
  /** File to which `onArchive` writes. */
  readonly archive: string;
  readonly signal: AbortSignal;
  onArchive(chunk: Buffer): void;
}

/** The result of the work, or how the sandbox ended early. */
export type Installed<T> = { readonly value: T } | { readonly end: SandboxResult };

export interface Step {
  readonly argv: readonly string[];
  /** Absolute. */
  readonly cwd: string;
  /** A `PATH` is searched before the sandbox's. */
  readonly env: Readonly<Record<string, string>>;
  readonly input: string;
  /** The step only handles files, with GNU tools that a repository's image may not have. */
  readonly isFileWork?: boolean | undefined;
}

/** The repository's code can forge any reply. */
export interface StepReply {
  readonly ok: boolean;
  /** The last `MAX_REPLY_CHARS`. */
  readonly output: string;
}

/** Runs one step. Fails every step after the sandbox has ended. */
export type SendStep = (step: Step) => Promise<StepReply>;

export const PROXY_PORT = 3128;
/** Limits the tail of a step's output, and the size of a file that is read. */
export const MAX_REPLY_CHARS = 4 * 2 ** 20;
export const ENDED_STEP: StepReply = { ok: false, output: '' };

/** With the reason `unpack`, the workspace discards its archives and tries again. */
export function toUnpackError(errors: string): MeshError {
  const facts = {
    problem: `the files cannot be unpacked in the sandbox (${errors.trim().slice(-300)})`,
    reason: 'unpack',
  };
  return new MeshError('sandbox-unavailable', facts, { fix: 'If there was no space left, raise sandbox.disk.' });
}
