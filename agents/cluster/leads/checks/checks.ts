import type { Draft } from '../draft.ts';
import { rankDrafts } from '../rank.ts';
import type { Scene } from '../scene.ts';
import { checkChanges } from './changes.ts';
import { checkObjects } from './objects.ts';
import { checkPlatform } from './platform.ts';
import { checkPolicies } from './policies.ts';
import { checkRoutes } from './routes.ts';
import { checkSecrets } from './secrets.ts';
import { checkServices } from './services.ts';
import { checkWorkloads } from './workloads.ts';

const CHECKS = [checkPlatform, checkWorkloads, checkServices, checkPolicies, checkRoutes, checkSecrets, checkObjects];

/** Returns the most likely cause first. */
export function runChecks(scene: Scene): Draft[] {
  const found = CHECKS.flatMap((check) => check(scene));
  return rankDrafts([...found, ...checkChanges(scene, found)], scene);
}
