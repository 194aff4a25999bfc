import type { BaseFile, Workspace, WorkspaceSpec } from '#roles/ports/code/workspace.ts';
import type { FileRules } from './file-rules.ts';

export type SealedFile = Omit<BaseFile, 'read'>;

/** The workspace that an agent gets. It lists and writes files, and runs commands, but reads no file (T17). */
export interface SealedWorkspace
  extends Pick<
    Workspace,
    'baseSha' | 'files' | 'findWriteObstacle' | 'write' | 'remove' | 'reset' | 'run' | 'install' | 'close'
  > {
  baseFiles(): Promise<readonly SealedFile[]>;
}

export interface SealedWorkspaces {
  open(spec: WorkspaceSpec, signal: AbortSignal): Promise<SealedWorkspace>;
}

/**
 * Returns a reader for which excluded files do not exist and keys are masked (T17).
 * @param written texts that replace those of the files; null: the file was removed
 */
export function gateFiles(
  files: Iterable<SealedFile>,
  rules: FileRules,
  written: ReadonlyMap<string, string | null> = new Map(),
): (path: string) => Promise<string | undefined> {
  const byPath = new Map([...files].map((file) => [file.path, file]));
  return async (path) => {
    if (!rules.isReadable(path)) return undefined;
    const text = written.has(path) ? written.get(path) : await readRawFile(byPath.get(path));
    return typeof text === 'string' ? rules.show(path, text) : undefined;
  };
}

/** Returns the unmasked text. scripts/check/layers/rules.ts lists who may import this. */
export function readRawFile(file: SealedFile): Promise<string>;
export function readRawFile(file: SealedFile | undefined): Promise<string | undefined>;
export async function readRawFile(file: SealedFile | undefined): Promise<string | undefined> {
  return (file as BaseFile | undefined)?.read();
}

/** Returns the raw workspace. scripts/check/layers/rules.ts lists who may import this. */
export function unsealWorkspace(workspace: SealedWorkspace): Workspace {
  return workspace as Workspace;
}
