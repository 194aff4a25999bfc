import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { followRoutes, type RouteSource } from '#roles/orchestrator/routing/definitions/route-source.ts';
import type { Config } from './config/config.ts';
import { isDirectory, readLocalDefinitions } from './config/definition-files.ts';
import type { Core } from './core.ts';
import { digestRoutes } from './health/settings.ts';

/** @throws MeshError `file-unusable` */
export function composeRouteSource(config: Config, { definitions }: Pick<Core, 'definitions'>): RouteSource {
  const { roles, generalsDir } = config.node;
  // The nodes of a mesh often share one configuration, but not its directories.
  const dir = roles.includes('orchestrator') && generalsDir && isDirectory(generalsDir) ? generalsDir : undefined;
  const { generals } = readLocalDefinitions(dir).definitions;
  const directories = dir === undefined ? [] : readdirSync(dir).filter((name) => isDirectory(join(dir, name)));
  const { defaults, reviewers } = config.routing;
  const digest = digestRoutes(config, generals);
  return followRoutes({ routes: config.routes, defaults, reviewers, generals, directories, digest }, definitions);
}
