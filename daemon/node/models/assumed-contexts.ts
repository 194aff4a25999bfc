import type { AssumedContext } from '#protocols/work/context-window.ts';
import { DEFAULT_CONTEXT_TOKENS } from '#roles/models/context-windows.ts';
import { type ModelChoice, modelIdOf } from '#roles/models/model-plan.ts';
import { fetchContextWindow } from '../../adapters/model/context-window.ts';
import type { ConfiguredProvider } from './model-plan.ts';

/** Returns the models of a provider whose context window is assumed. For one-off checks, without a node's cache. */
export async function fetchAssumedContexts(provider: ConfiguredProvider): Promise<AssumedContext[]> {
  const check = async (choice: ModelChoice): Promise<AssumedContext[]> => {
    const reported = await fetchContextWindow(provider, choice.model, false).catch(() => 'unstated');
    return reported === 'unstated' ? [{ model: modelIdOf(choice), tokens: DEFAULT_CONTEXT_TOKENS }] : [];
  };
  return (await Promise.all(provider.models.filter(({ context }) => context === undefined).map(check))).flat();
}
