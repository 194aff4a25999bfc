import { WORKSPACE_HEADER } from '../provider-headers.ts';

export const WORKSPACE_FIX =
  'Set model.workspace or ANTHROPIC_WORKSPACE_ID to the workspace’s ID (wrkspc_…) from Settings > Workspaces in the Claude Console. In model.providers, set workspace.';

/** Whether Anthropic reports that a request's workspace is missing or invalid. */
export function isWorkspaceProblem(status: number | undefined, text: string): boolean {
  return status === 400 && text.includes(WORKSPACE_HEADER);
}
