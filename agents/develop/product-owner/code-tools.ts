import type { ToolName } from '#protocols/manifest.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { loadRepositorySettings, loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext, type StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';

/** These mask secrets and obey exclusions. The issue and its most relevant comments are already in the prompt. */
const CODE_TOOLS: readonly ToolName[] = ['read_file', 'list_paths', 'search_code', 'grep', 'line_history'];

/** Creates a step whose tools read the branch that the developer will start from. */
export async function createCodeStep<P extends AgentParts>(context: TaskContext, parts: P): Promise<StepContext<P>> {
  const step = createStepContext(context, parts);
  const { repository, branch, signal } = step.toolContext;
  const { baseBranch } = await loadRepositorySettings(step.toolContext);
  if (baseBranch === undefined || baseBranch === branch) return step;
  // The developer reports a missing branch.
  if ((await unlessRefused(parts.forge?.tip({ repository, branch: baseBranch }, signal), signal)) === undefined)
    return step;
  const onBase = createStepContext({ ...context, baseBranch }, parts);
  // The search index has only the default branch.
  return { ...onBase, allowed: onBase.allowed.filter((tool) => tool !== 'search_code') };
}

/** Returns no tools while the exclusions are unknown, because anyone may write the issue and read the answer. */
export async function listCodeTools({ allowed, toolContext }: StepContext): Promise<readonly ToolName[]> {
  const tools = allowed.filter((tool) => CODE_TOOLS.includes(tool));
  return tools.length === 0 || (await loadSettingsWithProblems(toolContext)).lacksExclusions === true ? [] : tools;
}
