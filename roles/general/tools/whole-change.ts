import type { ChangedFile, Forge, Listing } from '../../ports/forge/forge.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { fetchChangedFiles } from '../diff/changed-files.ts';

/** Includes the files that are not reviewed, because a tool may read some of them. The caller applies exclusions. */
export function listAllChangedFiles(toolContext: ToolContext, forge: Forge): Promise<Listing<ChangedFile>> {
  return fetchChangedFiles({ ...toolContext, reviewedPaths: undefined }, forge);
}
