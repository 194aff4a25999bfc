import type { Capability } from '#roles/orchestrator/capability.ts';
import { BriefStarter } from './followers/brief-starter.ts';
import { PartStarter } from './followers/part-starter.ts';
import { PullWatch } from './followers/pull-watch.ts';
import { Developments } from './routing/developments.ts';
import { DEVELOPMENTS } from './tables/developments.ts';

/** Takes an issue to a merge: `product-owner/`, `developer/` and `deployment/` each start at `handler.ts`. */
export const DEVELOP_CAPABILITY: Capability = {
  name: 'develop',
  projections: [DEVELOPMENTS],
  advisers: (parts) => [new Developments(parts.options.people ?? {}, parts)],
  followers: [PullWatch, PartStarter, BriefStarter],
};
