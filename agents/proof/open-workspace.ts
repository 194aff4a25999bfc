import type { WorkspaceSpec } from '#roles/ports/code/workspace.ts';
import type { SealedWorkspace, SealedWorkspaces } from '../context/gate/gate-workspace.ts';
import { loadRepositorySettings } from '../context/settings/repository-settings.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { openTaskWorkspace } from '../develop/developer/open-workspace.ts';
import { detectCommandLanguage } from './commands.ts';

interface ProofWorkspaceSpec
  extends Pick<WorkspaceSpec, 'key' | 'focus' | 'onProgress'>,
    Required<Pick<WorkspaceSpec, 'target'>> {
  /** Of the head. */
  readonly branch: string;
}

/** Opens a workspace at the head to which the step is pinned. */
export async function openProofWorkspace(
  workspaces: SealedWorkspaces,
  { branch, focus, ...spec }: ProofWorkspaceSpec,
  step: StepContext,
): Promise<SealedWorkspace> {
  const { setup, tests } = await loadRepositorySettings(step.toolContext);
  // The repository's own commands may need any package.
  const needsAll = setup.length > 0 || tests.some(({ command }) => detectCommandLanguage(command) === undefined);
  const place = { ...spec, base: branch, baseSha: step.toolContext.ref, focus: needsAll ? undefined : focus };
  return openTaskWorkspace(workspaces, place, step);
}
