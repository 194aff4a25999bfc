import type { Workspace, WorkspaceSpec, Workspaces } from '#roles/ports/code/workspace.ts';
import { isPathReadable } from '#roles/text/patterns/selection.ts';
import { loadSettingsWithProblems } from '../context/settings/repository-settings.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { detectCommandLanguage } from './commands.ts';

interface ProofWorkspaceSpec
  extends Pick<WorkspaceSpec, 'key' | 'focus' | 'onProgress'>,
    Required<Pick<WorkspaceSpec, 'target'>> {
  /** Of the head. */
  readonly branch: string;
}

/** Opens a workspace at the head to which the step is pinned. */
export async function openProofWorkspace(
  workspaces: Workspaces,
  { branch, focus, ...spec }: ProofWorkspaceSpec,
  { toolContext }: StepContext,
): Promise<Workspace> {
  const { repository, ref, signal } = toolContext;
  const { image, services, setup, tests } = (await loadSettingsWithProblems(toolContext)).settings;
  // The repository's own commands may need any package.
  const needsAll = setup.length > 0 || tests.some(({ command }) => detectCommandLanguage(command) === undefined);
  const needed = needsAll ? undefined : focus;
  const patterns = ((await toolContext.reviewedPaths?.()) ?? []).filter((pattern) => pattern.startsWith('!'));
  const exclusions = { patterns, has: (path: string) => !isPathReadable(patterns, path) };
  const environment = { image, services, setup, focus: needed, exclusions };
  return workspaces.open({ ...spec, repository, base: branch, baseSha: ref, ...environment }, signal);
}
