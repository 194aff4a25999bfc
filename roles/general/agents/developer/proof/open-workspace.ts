import type { Workspace, Workspaces } from '../../../../ports/code/workspace.ts';
import type { StepContext } from '../../../context/step-context.ts';

/**
 * Opens a workspace at the head to which the step is pinned.
 * @param branch of the head. Installations run its code, so only this branch may reuse them.
 */
export async function openProofWorkspace(
  workspaces: Workspaces,
  { key, branch }: { readonly key: string; readonly branch: string },
  { toolContext, parts }: StepContext,
): Promise<Workspace> {
  const { repository, ref, signal } = toolContext;
  const { setup } = (await parts.settings(toolContext)).settings;
  return workspaces.open({ key, repository, base: branch, baseSha: ref, setup }, signal);
}
