import type { SealedForge } from '../../agents/context/gate/forge-methods.ts';
import { gateForge } from '../../agents/context/gate/gate-forge.ts';
import { gateGit, type SealedGit } from '../../agents/context/gate/gate-git.ts';
import type { ToolContext } from '../../agents/context/task/tool-context.ts';

/** Fields of a `ToolContext`, with ports that need not be behind the gate yet. */
export interface ContextFields extends Omit<Partial<ToolContext>, 'forge' | 'git'> {
  readonly forge?: SealedForge;
  readonly git?: SealedGit;
}

/** Puts the ports behind the gate, as a step does. */
export function gatePorts<F extends ContextFields>({ forge, git, ...rest }: F) {
  const { reviewedPaths = async () => [] } = rest;
  return {
    ...rest,
    forge: forge && gateForge(forge, reviewedPaths),
    git: git && gateGit(git, reviewedPaths),
  };
}
