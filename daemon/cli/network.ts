import { applyNetwork } from '../network/process-wide.ts';
import { readNetwork } from '../network/settings.ts';
import { clean } from './output/clean.ts';
import type { Terminal } from './terminal.ts';

/** For commands that call other machines themselves. */
export function useNetwork(terminal: Terminal): void {
  warnOfNetwork(terminal);
  applyNetwork();
}

/** Names the variables for proxies and authorities that are unusable. */
export function warnOfNetwork({ env, stderr }: Pick<Terminal, 'env' | 'stderr'>): void {
  for (const { problem, fix } of readNetwork(env).problems) stderr.write(`warning: ${clean(problem)}\nfix: ${fix}\n`);
}
