import type { Workspace, Workspaces } from '../../../../ports/code/workspace.ts';
import type { StepContext } from '../../../context/step-context.ts';
import { loadSettingsWithProblems } from '../../../settings/repository-settings.ts';

/**
 * Opens a workspace at the head to which the step is pinned.
 * @param branch of the head. Installations run its code, so only this branch may reuse them.
 */
export async function openProofWorkspace(
  workspaces: Workspaces,
  { key, branch }: { readonly key: string; readonly branch: string },
  { toolContext }: StepContext,
): Promise<Workspace> {
  const { repository, ref, signal } = toolContext;
  const { setup } = (await loadSettingsWithProblems(toolContext)).settings;
  return workspaces.open({ key, repository, base: branch, baseSha: ref, setup }, signal);
}
