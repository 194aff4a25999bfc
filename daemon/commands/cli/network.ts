import { applyNetwork } from '../../adapters/network/process-wide.ts';
import { readNetwork } from '../../adapters/network/settings.ts';
import { sanitize } from './output/sanitize.ts';
import type { Terminal } from './terminal.ts';

/** Applies the proxy and CA settings, for commands that make network requests themselves. */
export function useNetwork(terminal: Terminal): void {
  warnAboutNetworkSettings(terminal);
  applyNetwork();
}

/** Warns about unusable proxy and CA environment variables. */
export function warnAboutNetworkSettings({ env, stderr }: Pick<Terminal, 'env' | 'stderr'>): void {
  for (const { problem, fix } of readNetwork(env).problems)
    stderr.write(`warning: ${sanitize(problem)}\nfix: ${fix}\n`);
}
