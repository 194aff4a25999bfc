import type { ToolName } from '../../../protocols/manifest.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import type { StepContext } from '../../context/task/step-context.ts';

/** These mask secrets and obey exclusions. The issue and its most relevant comments are already in the prompt. */
const CODE_TOOLS: readonly ToolName[] = ['read_file', 'list_paths', 'search_code', 'grep', 'line_history'];

/** Returns no tools while the exclusions are unknown, because anyone may write the issue and read the answer. */
export async function listCodeTools({ allowed, toolContext }: StepContext): Promise<readonly ToolName[]> {
  const tools = allowed.filter((tool) => CODE_TOOLS.includes(tool));
  return tools.length === 0 || (await loadSettingsWithProblems(toolContext)).lacksExclusions === true ? [] : tools;
}
