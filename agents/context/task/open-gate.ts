import { gateForge } from '../gate/gate-forge.ts';
import { gateGit, type SealedGit } from '../gate/gate-git.ts';
import { type ChangeAtHead, loadAddedExclusions } from '../settings/added-exclusions.ts';
import {
  loadSettingsWithProblems,
  type ReviewSettingsSource,
  requireReviewedPaths,
} from '../settings/repository-settings.ts';
import type { ToolContext } from './tool-context.ts';

interface Gate extends Required<Pick<ToolContext, 'reviewedPaths' | 'addedExclusions'>> {
  readonly forge: ToolContext['forge'];
  readonly git: ToolContext['git'];
}

/**
 * Returns the ports through which a task reads its repository, and the patterns that they obey. The settings are loaded
 * at the first read.
 * @param findChange returns the change that the task is about, whose own exclusions apply too
 */
export function openGate(
  source: ReviewSettingsSource & { readonly git?: SealedGit },
  findChange?: () => Promise<ChangeAtHead | undefined>,
): Gate {
  const { repository, forge, git } = source;
  const load = async () => {
    const known = requireReviewedPaths(await loadSettingsWithProblems(source), repository);
    const change = await findChange?.();
    const added = change === undefined ? [] : await loadAddedExclusions(change, known, source);
    return { all: [...known, ...added], added };
  };
  let loading: ReturnType<typeof load> | undefined;
  const loadOnce = () => {
    loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    });
    return loading;
  };
  const reviewedPaths = async () => (await loadOnce()).all;
  return {
    reviewedPaths,
    addedExclusions: async () => (await loadOnce()).added,
    forge: forge && gateForge(forge, reviewedPaths),
    git: git && gateGit(git, reviewedPaths),
  };
}
