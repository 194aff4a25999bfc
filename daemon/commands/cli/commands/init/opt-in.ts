import { errorMessage } from '#protocols/errors.ts';
import type { InitContext } from './context.ts';
import { isSetUp } from './forge-plan.ts';

/**
 * Lets a new node run the sets that are applied on it. The entry is its peer id, so this creates its key. Writes nothing
 * until the node has a source of work.
 */
export async function optInToOwnSets({ files, checklist }: InitContext): Promise<void> {
  try {
    const loaded = await files.load();
    const { node, definitions } = loaded.settings;
    if (!isSetUp(loaded, files.service !== undefined)) return;
    if (definitions.from.length > 0 || !node.roles.includes('orchestrator')) return;
    await files.save({ 'definitions.from': [await files.loadPeerId(node)] });
  } catch (error) {
    checklist.warn(
      `\`mindmesh apply\` is not enabled: ${errorMessage(error)}`,
      'To enable it, add the peer id that `mindmesh status` prints to definitions.from.',
    );
  }
}
