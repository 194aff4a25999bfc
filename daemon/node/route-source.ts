import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { followRoutes, type RouteSource } from '#roles/orchestrator/routing/definitions/route-source.ts';
import type { Config } from './config/config.ts';
import { isDirectory, readLocalDefinitions } from './config/definition-files.ts';
import type { Core } from './core.ts';
import { digestRoutes } from './health/settings.ts';

/** @throws MeshError `file-unusable` */
export function composeRouteSource(
  config: Config,
  { definitions, orgSettings }: Pick<Core, 'definitions' | 'orgSettings'>,
): RouteSource {
  const { roles, generalsDir } = config.node;
  // The nodes of a mesh often share one configuration, but not its directories.
  const dir = roles.includes('orchestrator') && generalsDir && isDirectory(generalsDir) ? generalsDir : undefined;
  const { generals } = readLocalDefinitions(dir).definitions;
  const directories = dir === undefined ? [] : readdirSync(dir).filter((name) => isDirectory(join(dir, name)));
  const follow = () => {
    const { routes, routing } = orgSettings.current;
    const { defaults, reviewers } = routing;
    const digest = digestRoutes({ ...config, routes, routing }, generals);
    return followRoutes({ routes, defaults, reviewers, generals, directories, digest }, definitions);
  };
  let source = follow();
  orgSettings.onChange(() => {
    source = follow();
  });
  return {
    current: () => source.current(),
    onChange: (listener) => {
      const subscriptions = [definitions.onChange(listener), orgSettings.onChange(listener)];
      return () => {
        for (const unsubscribe of subscriptions) unsubscribe();
      };
    },
  };
}
