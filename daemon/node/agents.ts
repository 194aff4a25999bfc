import { AUTOMATE_CAPABILITY } from '#agents/automate/capability.ts';
import { DEVELOP_CAPABILITY } from '#agents/develop/capability.ts';
import { INVESTIGATE_CAPABILITY } from '#agents/investigate/capability.ts';
import { PEOPLE_CAPABILITY } from '#agents/people/capability.ts';
import { PROOF_CAPABILITY } from '#agents/proof/capability.ts';
import { REVIEW_CAPABILITY } from '#agents/review/capability.ts';
import { RUNS_CAPABILITY } from '#agents/runs/capability.ts';
import type { Capability } from '#roles/orchestrator/capability.ts';
import type { Projection } from '#roles/replica/tables/projection.ts';
import { MESH_PROJECTIONS } from '#roles/replica/tables/projections.ts';

/** What runs on top of the mesh. Each may import only those before it, which `npm run check` enforces. */
export const CAPABILITIES: readonly Capability[] = [
  REVIEW_CAPABILITY,
  DEVELOP_CAPABILITY,
  PROOF_CAPABILITY,
  RUNS_CAPABILITY,
  INVESTIGATE_CAPABILITY,
  PEOPLE_CAPABILITY,
  AUTOMATE_CAPABILITY,
];

export const PROJECTIONS: readonly Projection[] = [
  ...MESH_PROJECTIONS,
  ...CAPABILITIES.flatMap(({ projections = [] }) => projections),
];
