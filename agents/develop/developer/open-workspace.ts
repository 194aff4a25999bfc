import type { WorkspaceSpec } from '#roles/ports/code/workspace.ts';
import { loadFileRules } from '../../context/gate/file-rules.ts';
import type { SealedWorkspace, SealedWorkspaces } from '../../context/gate/gate-workspace.ts';
import { loadRepositorySettings } from '../../context/settings/repository-settings.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { loadExclusions } from '../../repository/testing/hidden-files.ts';
import { findApproverLogin } from './conventions/approver.ts';

export type WorkspacePlace = Pick<WorkspaceSpec, 'key' | 'base' | 'baseSha' | 'target' | 'focus' | 'onProgress'>;

/**
 * Opens a workspace for a task, with the repository's test environment, without its hidden files, and with only the
 * private submodules that the approver may read. Every agent opens its workspaces here.
 * @throws MeshError `exclusions-unknown`, `git-failed`, `workspace-full`
 */
export async function openTaskWorkspace(
  workspaces: SealedWorkspaces,
  place: WorkspacePlace,
  { task, toolContext, parts }: StepContext,
): Promise<SealedWorkspace> {
  const { repository, signal } = toolContext;
  const { image, services, setup } = await loadRepositorySettings(toolContext);
  const exclusions = await loadExclusions(toolContext);
  const access = await loadFileRules(toolContext);
  const approver = await findApproverLogin(task.event, parts.tables);
  return workspaces.open({ ...place, repository, image, services, setup, exclusions, access, approver }, signal);
}
