import type { Capability } from '#roles/orchestrator/capability.ts';
import { RUNS } from './table.ts';

/** Runs coding agents. A general requests one in `handlers/handler.ts`, and `controller/controller.ts` starts it. */
export const RUNS_CAPABILITY: Capability = {
  name: 'runs',
  projections: [RUNS],
};
